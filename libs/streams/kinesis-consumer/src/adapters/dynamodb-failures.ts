/** Turns the failures of calls to DynamoDB into `Unavailable`, which is a normal result here. */
import type { DynamodbFailure } from '@windlass/lease-table';
import type { Unavailable } from '../ports/index.ts';

/** Returns the answer of DynamoDB, or `Unavailable` if it has refused the call or not answered. */
export async function catchFailures<Outcome extends { readonly kind: string }>(
  call: () => Promise<Outcome | DynamodbFailure>,
): Promise<Outcome | Unavailable> {
  const outcome = await catchErrors(call);
  if (!isFailure(outcome)) return outcome;
  const reason = `${outcome.tableName}: ${describeDynamodbFailure(outcome)}`;
  const isMissing = outcome.kind === 'table-missing';
  return { kind: 'unavailable', reason, ...(isMissing ? { isMissing } : {}) };
}

/** Only handles a missing answer. Such a call may still have been carried out. */
export async function catchErrors<Outcome>(
  call: () => Promise<Outcome>,
): Promise<Outcome | Unavailable> {
  try {
    return await call();
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    return { kind: 'unavailable', reason };
  }
}

/** What went wrong, including the missing permission if that is the reason. */
export function describeDynamodbFailure(failure: DynamodbFailure): string {
  return failure.kind === 'access-denied' ? `${failure.kind}, ${failure.reason}` : failure.kind;
}

const failureKinds = {
  throttled: true,
  'table-missing': true,
  'access-denied': true,
} satisfies Record<DynamodbFailure['kind'], true>;

function isFailure(outcome: { readonly kind: string }): outcome is DynamodbFailure {
  return outcome.kind in failureKinds;
}
