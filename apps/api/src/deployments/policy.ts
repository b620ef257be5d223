/**
 * Decides whether a spec can be accepted: rules that JSON Schema can't express, then the operator's
 * policy. One error lists all problems.
 */

import {
  checkContainerReferences,
  checkIdentifier,
  checkPolicy,
  checkSelectorLabels,
  checkSpec,
  checkSpecLimits,
  containerName,
  type DeploymentSpec,
  listObjectNames,
  type PolicyContext,
  predictPods,
  type SafetyPolicy,
  type SpecChange,
} from '@windlass/deployment-model';
import type { CurrentRequest } from '@windlass/deployment-store';
import { type FieldProblem, WindlassError } from '@windlass/errors';
import type { Transaction } from '@windlass/postgres';
import type { Caller } from '../common/http/caller.ts';
import { toPolicyError, violationProblem } from '../common/use-cases/errors.ts';
import { buildNamespaceContext } from '../tenancy/authorization/namespaces.ts';
import { invalidChange } from './apply-patch.ts';
import type { DeploymentDeps } from './dependencies.ts';
import { checkIngress } from './ingress-rules.ts';

/**
 * Null if the spec is within the limits. Call this first, because they bound the cost of the other checks.
 *
 * @param before see `checkSpecLimits`
 */
export function checkSize(spec: object, before: object = {}): WindlassError | null {
  const fields = checkSpecLimits({ ...spec }, { ...before });
  if (fields.length === 0) return null;
  return new WindlassError('validation-failed', 'The spec exceeds a limit.', { fields });
}

/** Null if accepted, `policy-violation` if only the policy is broken, else `validation-failed`. */
export function createAdmission(
  policy: SafetyPolicy,
  { hasLockManager }: { readonly hasLockManager: boolean },
): DeploymentDeps['admission'] {
  return (spec, names, context) => {
    const problems: readonly FieldProblem[] = [
      ...checkIdentifier(names.identifier, spec, containerName(names)),
      ...checkSpec(spec),
      ...strategyProblems(spec),
      ...(hasLockManager ? [] : missingLockManagerProblems(spec, context)),
      // Running pods can have containers that others have added.
      ...(context.present.length === 0 ? checkContainerReferences(spec, containerName(names)) : []),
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

/** Checks a change of an existing deployment. Null if it is accepted. */
export async function admitChange(
  deps: DeploymentDeps,
  tx: Transaction,
  caller: Caller,
  current: CurrentRequest,
  { spec, patch }: SpecChange,
): Promise<WindlassError | null> {
  const isRollback = patch !== null && 'restores' in patch;
  const excess = isRollback ? null : checkSize(spec, current.spec);
  if (excess !== null) return excess;
  const problems = current.adopted === null ? [] : checkSelectorLabels(current.adopted, spec);
  if (problems.length > 0) return invalidChange(problems);
  const names = new Set([spec, current.running].flatMap(listObjectNames));
  const owners = await deps.readDatabaseOwners(current.namespace, [...names], tx);
  const error = deps.admission(spec, current, {
    ...buildNamespaceContext(caller, current.namespace),
    databaseOwners: classifyOwners(current.userId, owners),
    // A rollback sets all fields of the pod again.
    ...findPresent(current, { spec, patch: isRollback ? null : patch }),
  });
  const before = current.isDeployed ? current.spec : null;
  return error ?? checkIngress(deps, tx, { ...current, caller, spec, before });
}

/**
 * The values that the deployment already has, and that the policy therefore allows. The spec alone
 * doesn't prove that: it may never have been applied, or a field may have been removed with
 * kubectl.
 */
function findPresent(
  { spec, fallbackSpec, running, isDeployed, adopted }: CurrentRequest,
  change: SpecChange,
): Pick<PolicyContext, 'present' | 'pods'> {
  if (!isDeployed) return { present: [] };
  // The pods haven't been read yet.
  if (running.image === undefined) return { present: [spec] };
  const predicted = predictPods(
    { spec, fallbackSpec, running, isAdopted: adopted !== null },
    change,
  );
  // The predicted pod has no metadata. So if the change sets metadata, only the live pods' values
  // count as existing.
  const isSet = (field: string) => change.patch === null || field in change.patch;
  const kept = {
    ...spec,
    ...(isSet('labels') && { labels: {} }),
    ...(isSet('annotations') && { annotations: {} }),
  };
  return { present: [kept, running], pods: { running, predicted } };
}

/**
 * Whether each Secret and account belongs to a database of the deployment's owner, or of another user.
 *
 * @param owners from `readDatabaseOwners`
 */
export function classifyOwners(
  userId: string,
  owners: ReadonlyMap<string, readonly { userId: string }[]>,
): PolicyContext['databaseOwners'] {
  return new Map(
    [...owners].map(([name, users]) => [
      name,
      users.every((each) => each.userId === userId) ? 'self' : 'other',
    ]),
  );
}

/** A deployment that already has the field can still be changed. */
function missingLockManagerProblems(
  spec: DeploymentSpec,
  { present }: PolicyContext,
): readonly FieldProblem[] {
  const addsLocks = spec.locks === true && !present.some(({ locks }) => locks === true);
  if (!addsLocks) return [];
  const message =
    'needs a lock manager, but this installation has none. Ask an admin to set global.locks in the platform chart, or LOCKS_ADDRESS for the API and the worker';
  return [{ field: 'locks', message }];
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
