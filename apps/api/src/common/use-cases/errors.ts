/** The errors that are the same for deployments and databases. */

import { type FieldProblem, WindlassError } from '@windlass/errors';
import { shortName } from '@windlass/team-model';

export function payloadMismatch(): WindlassError {
  const detail = 'This request ID was already used with a different payload.';
  return new WindlassError('idempotency-payload-mismatch', detail);
}

/** For a name that a hidden resource in one of the caller's namespaces still holds. */
export function nameLeftOver(
  kind: 'deployment' | 'database',
  { name, namespace }: { readonly name: string; readonly namespace: string },
): WindlassError {
  const deletion = kind === 'database' ? 'delete it with its data' : 'delete it';
  const detail = `The ${kind} ${shortName(name)} is left over from before your team got the namespace ${namespace}. Ask an admin to ${deletion}, or choose another name. If it is your team's own, an admin can bring it back.`;
  return new WindlassError('identifier-taken', detail);
}

/** The request itself was accepted, so the audit trail doesn't record this as its rejection. */
export class AbortedWait extends WindlassError {}

export function accessLost(): WindlassError {
  const detail =
    'You lost access to this resource while waiting. A change that was already accepted is still applied.';
  return new AbortedWait('not-found', detail);
}

/** Null if there are no violations. */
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

/** @param exceeded has `namespace` if it is a team's quota. @param unit such as `databases` */
export function toQuotaError(
  { limit, namespace }: { readonly limit: number; readonly namespace?: string },
  field: string,
  unit: string,
): WindlassError {
  const whose = namespace === undefined ? 'your' : "the namespace's";
  const quota = namespace === undefined ? 'your quota' : `the quota of ${namespace}`;
  return new WindlassError('quota-exceeded', `This would exceed ${quota}.`, {
    fields: [{ field, message: `would exceed ${whose} limit of ${limit} ${unit}`, limit }],
  });
}
