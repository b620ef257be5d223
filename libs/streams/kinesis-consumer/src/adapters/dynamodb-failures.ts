/** Turns the failures of calls to DynamoDB into `Unavailable`, which is a normal result here. */

import { getErrorMessage } from '@windlass/base';
import type { DynamodbFailure } from '@windlass/lease-table';
import type { Unavailable } from '../ports/index.ts';

/** Returns DynamoDB's response, or `Unavailable` if the request was rejected or timed out. */
export async function catchFailures<Outcome extends { readonly kind: string }>(
  call: () => Promise<Outcome | DynamodbFailure>,
): Promise<Outcome | Unavailable> {
  const outcome = await catchErrors(call);
  if (!isFailure(outcome)) return outcome;
  const reason = describeDynamodbFailure(outcome);
  const isMissing = outcome.kind === 'table-missing';
  return { kind: 'unavailable', reason, ...(isMissing ? { isMissing } : {}) };
}

/** Handles only thrown errors, such as timeouts. The request may still have succeeded. */
export async function catchErrors<Outcome>(
  call: () => Promise<Outcome>,
): Promise<Outcome | Unavailable> {
  try {
    return await call();
  } catch (error) {
    return { kind: 'unavailable', reason: getErrorMessage(error) };
  }
}

export function describeDynamodbFailure(failure: DynamodbFailure): string {
  const table = `table ${failure.tableName}`;
  if (failure.kind === 'throttled') return `DynamoDB is throttling requests to ${table}`;
  if (failure.kind === 'table-missing') return `DynamoDB ${table} was not found`;
  if (failure.reason.startsWith('CredentialsProviderError')) {
    return `there are no credentials for DynamoDB ${table} (${failure.reason})`;
  }
  return `DynamoDB denied access to ${table} (${failure.reason})`;
}

const failureKinds = {
  throttled: true,
  'table-missing': true,
  'access-denied': true,
} satisfies Record<DynamodbFailure['kind'], true>;

function isFailure(outcome: { readonly kind: string }): outcome is DynamodbFailure {
  return outcome.kind in failureKinds;
}
