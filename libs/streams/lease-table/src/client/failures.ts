/** Classifies the errors of the AWS SDK. Read next: calls.ts. */
import { type AttributeValue, ConditionalCheckFailedException } from '@aws-sdk/client-dynamodb';
import { isObject } from '@windlass/base';
import { isTransient } from '@windlass/errors';

/** What a call can return instead of its result. Nothing was done. */
export type DynamodbFailure =
  /** DynamoDB throttled all attempts. */
  | { readonly kind: 'throttled'; readonly tableName: string; readonly attemptCount: number }
  /** The table doesn't exist, or isn't ready yet. */
  | { readonly kind: 'table-missing'; readonly tableName: string }
  /** Credentials are missing, wrong or expired, or lack a permission. `reason` has no secrets. */
  | { readonly kind: 'access-denied'; readonly tableName: string; readonly reason: string };

export type DynamodbRow = Readonly<Record<string, AttributeValue>>;

export type ErrorClass =
  /** `item` is the row before the write, if DynamoDB returns it. */
  | { readonly kind: 'condition-failed'; readonly item: DynamodbRow | null }
  | { readonly kind: 'throttled' }
  | { readonly kind: 'table-missing' }
  | { readonly kind: 'access-denied' }
  /** Another client is creating or changing the table. */
  | { readonly kind: 'table-busy' }
  /** Rejected because of this machine's clock, which the SDK has corrected. Nothing was done. */
  | { readonly kind: 'clock-corrected' }
  /** A timeout or a transient error. The request may have succeeded. */
  | { readonly kind: 'unavailable' }
  /** Rejected permanently. The name is also a value of the metric label `outcome`. */
  | { readonly kind: 'rejected' };

const throttledNames: ReadonlySet<string> = new Set([
  'LimitExceededException',
  'ProvisionedThroughputExceededException',
  'RequestLimitExceeded',
  'ThrottledException',
  'Throttling',
  'ThrottlingException',
  'TooManyRequestsException',
]);

const deniedNames: ReadonlySet<string> = new Set([
  'AccessDeniedException',
  'CredentialsProviderError',
  'ExpiredToken',
  'ExpiredTokenException',
  'IncompleteSignatureException',
  'InvalidSignatureException',
  'MissingAuthenticationTokenException',
  'NotAuthorizedException',
  'OptInRequired',
  'TokenProviderError',
  'UnrecognizedClientException',
]);

const unavailableNames: ReadonlySet<string> = new Set([
  'InternalServerError',
  'ReplicatedWriteConflictException',
  'ServiceUnavailable',
  'TimeoutError',
  'TransactionConflictException',
]);

export function classifyError(error: unknown): ErrorClass {
  if (!(error instanceof Error)) return { kind: 'rejected' };
  if (error instanceof ConditionalCheckFailedException) {
    return { kind: 'condition-failed', item: error.Item ?? null };
  }
  const metadata = '$metadata' in error && isObject(error.$metadata) ? error.$metadata : {};
  const httpStatusCode = Number(metadata['httpStatusCode'] ?? 0);
  if (metadata['clockSkewCorrected'] === true) return { kind: 'clock-corrected' };
  if (throttledNames.has(error.name) || httpStatusCode === 429) return { kind: 'throttled' };
  if (error.name === 'ResourceNotFoundException') return { kind: 'table-missing' };
  if (error.name === 'ResourceInUseException') return { kind: 'table-busy' };
  if (deniedNames.has(error.name)) return { kind: 'access-denied' };
  // DynamoDB has carried out the request, but the SDK can't parse the response.
  if (httpStatusCode === 200) return { kind: 'unavailable' };
  const transient = unavailableNames.has(error.name) || httpStatusCode >= 500 || isTransient(error);
  return { kind: transient ? 'unavailable' : 'rejected' };
}

/** The name of the error, and the missing permission if the message has one. Of a provider's error, the message too. */
export function describeDenial(error: unknown): string {
  if (!(error instanceof Error)) return 'unknown';
  if (error.name === 'CredentialsProviderError') return `${error.name}: ${error.message}`;
  const right = /perform: (dynamodb:[A-Za-z]+)/.exec(error.message)?.[1];
  return right === undefined ? error.name : `${error.name}: no permission for ${right}`;
}
