/** The refusals that are the same for deployments and databases. */
import { type FieldProblem, WindlassError } from '@windlass/errors';

export function payloadMismatch(): WindlassError {
  return new WindlassError(
    'idempotency-payload-mismatch',
    'This request ID was used before, with another payload.',
  );
}

export function versionMismatch(version: number): WindlassError {
  const detail = `It was changed in the meantime, and now has version ${version}. Read it again, then retry.`;
  return new WindlassError('version-mismatch', detail, { extra: { version } });
}

export function accessLost(): WindlassError {
  const detail =
    "You have lost access to it while waiting. This doesn't cancel a change that was already accepted.";
  return new WindlassError('not-found', detail);
}

/** Null without problems. */
export function toPolicyError(fields: readonly FieldProblem[]): WindlassError | null {
  if (fields.length === 0) return null;
  const detail = 'The policy of this installation does not allow this.';
  return new WindlassError('policy-violation', detail, { fields });
}

/** Adds the name of the broken rule to the message. */
export function violationProblem({
  field,
  message,
  rule,
}: FieldProblem & { readonly rule: string }): FieldProblem {
  return { field, message: `${message} (rule: ${rule})` };
}
