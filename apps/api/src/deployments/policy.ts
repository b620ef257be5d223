/**
 * Decides whether a spec can be accepted: rules that JSON Schema can't express, then the operator's
 * policy. One error lists all problems.
 */

import {
  checkIdentifier,
  checkPolicy,
  checkSpec,
  type DeploymentSpec,
  type PolicyContext,
  type SafetyPolicy,
  type SpecChange,
  selectorLabelProblems,
} from '@windlass/deployment-model';
import type { CurrentRequest } from '@windlass/deployment-store';
import { type FieldProblem, WindlassError } from '@windlass/errors';
import type { Transaction } from '@windlass/postgres';
import { buildNamespaceContext } from '../auth/namespaces.ts';
import type { Caller } from '../http/caller.ts';
import { toPolicyError, violationProblem } from '../use-cases/errors.ts';
import { invalidChange } from './apply-patch.ts';
import type { DeploymentDeps } from './dependencies.ts';

/** Null if accepted, `policy-violation` if only the policy is broken, else `validation-failed`. */
export function createAdmission(policy: SafetyPolicy): DeploymentDeps['admission'] {
  return (spec, identifier, context) => {
    const problems: readonly FieldProblem[] = [
      ...checkIdentifier(identifier, spec),
      ...checkSpec(spec),
      ...strategyProblems(spec),
    ];
    const violations = checkPolicy(spec, context, policy).map(violationProblem);
    if (problems.length > 0) {
      return new WindlassError(
        'validation-failed',
        'Some fields of the deployment are not valid.',
        {
          fields: [...problems, ...violations],
        },
      );
    }
    return toPolicyError(violations);
  };
}

/**
 * Checks a change of an existing deployment. Null if it is accepted.
 *
 * @param secrets the Secrets and accounts that the change names
 */
export async function admitChange(
  deps: DeploymentDeps,
  tx: Transaction,
  caller: Caller,
  current: CurrentRequest,
  { spec, patch }: SpecChange,
  secrets: readonly string[],
): Promise<WindlassError | null> {
  const problems = current.adopted === null ? [] : selectorLabelProblems(current.adopted, spec);
  if (problems.length > 0) return invalidChange(problems);
  const owners = await deps.readDatabaseOwners(secrets, tx);
  return deps.admission(spec, current.identifier, {
    ...buildNamespaceContext(caller, current.namespace),
    databaseOwners: classifyOwners(current.userId, owners),
    present: findPresent(current, patch),
  });
}

/**
 * What the deployment already has, and may therefore keep. The spec alone doesn't prove that: it
 * may never have been applied, or a field may have been removed with kubectl.
 */
function findPresent(
  { spec, running, isDeployed }: CurrentRequest,
  patch: SpecChange['patch'],
): readonly Partial<DeploymentSpec>[] {
  if (!isDeployed) return [];
  // The pods haven't been read yet.
  if (running.image === undefined) return [spec];
  const unchanged = Object.entries(spec).filter(
    ([field]) =>
      field === 'service' || field === 'ingress' || (patch !== null && !(field in patch)),
  );
  return [Object.fromEntries(unchanged), running];
}

/**
 * Whether each Secret and account belongs to a database of the deployment's owner, or of another user.
 *
 * @param owners from `readDatabaseOwners`
 */
export function classifyOwners(
  userId: string,
  owners: ReadonlyMap<string, readonly string[]>,
): PolicyContext['databaseOwners'] {
  return new Map(
    [...owners].map(([name, users]) => [
      name,
      users.every((each) => each === userId) ? 'self' : 'other',
    ]),
  );
}

/** One schema describes both strategies, so fields that only one of them has are checked here. */
function strategyProblems(spec: DeploymentSpec): readonly FieldProblem[] {
  if (spec.strategy?.type !== 'Recreate') return [];
  return ['maxSurge', 'maxUnavailable']
    .filter((name) => spec.strategy !== undefined && name in spec.strategy)
    .map((name) => ({
      field: `strategy.${name}`,
      message: 'is only allowed with the type RollingUpdate',
    }));
}
