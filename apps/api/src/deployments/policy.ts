/**
 * Decides whether a spec can be accepted: rules that JSON Schema can't express, then the operator's
 * policy. The error lists all problems at once.
 */
import {
  checkIdentifier,
  checkPolicy,
  checkSpec,
  type DeploymentSpec,
  type PolicyContext,
  type SafetyPolicy,
} from '@windlass/deployment-model';
import { type FieldProblem, WindlassError } from '@windlass/errors';
import { toPolicyError, violationProblem } from '../use-cases/errors.ts';

export type Admission = (
  spec: DeploymentSpec,
  identifier: string,
  context: PolicyContext,
) => WindlassError | null;

/** Null if accepted, `policy-violation` if only the policy is broken, else `validation-failed`. */
export function createAdmission(policy: SafetyPolicy): Admission {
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
