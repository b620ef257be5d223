/** What the dry runs of deployments and databases share: their slots, and the problems that they list. */
import { WindlassError } from '@windlass/errors';
import { type Static, Type } from 'typebox';
import type { Caller } from './caller.ts';
import { toClaimant } from './claimant.ts';
import { nextSteps } from './schemas/diagnosis.ts';
import { nullableText } from './schemas/primitives.ts';
import { describeLimit, type Slots } from './slots.ts';

/** A dry run keeps up to three sockets while an admission webhook hangs. All users share them. */
export const dryRunLimits = { max: 64, perUserMax: 16 } as const;

/** Returns the function that releases it. @throws WindlassError `rate-limited` if none is free */
export function takeDryRunSlot(slots: Slots, caller: Caller, namespace: string): () => void {
  const slot = slots.take(toClaimant(caller, namespace));
  if (slot.ok) return slot.value;
  const detail = `Too many dry runs are waiting for the cluster. ${describeLimit(slot.error, dryRunLimits)}`;
  throw new WindlassError('rate-limited', detail, { retryAfterMs: 1_000 });
}

export const problemSchema = Type.Object({
  code: Type.String({
    description:
      'The code with which the real change would be rejected, in a problem document or in `waited.code`. `permission-missing`: the cluster does not allow the dry run itself.',
  }),
  field: nullableText('The invalid field, if there is one.'),
  message: Type.String(),
  next: Type.Optional(nextSteps),
});

export const dryRunProperties = {
  valid: Type.Boolean({
    description: 'True if the same request without dryRun would be accepted.',
  }),
  problems: Type.Array(problemSchema),
};

export function toDryRunProblems({
  code,
  detail,
  fields,
  next,
}: WindlassError): Static<typeof problemSchema>[] {
  const named = fields.map(({ field, message }) => ({ code, field, message }));
  const [first = { code, field: null, message: detail }, ...others] = named;
  return [{ ...first, ...(next.length > 0 && { next: [...next] }) }, ...others];
}
