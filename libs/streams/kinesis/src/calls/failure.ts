/**
 * Errors of a call, as values. Sources for the exception names: Amazon Kinesis Data Streams API
 * reference, "Errors" of each action and "Common Errors".
 */
type KinesisFailureKind =
  /** Too many calls or too much data for the shard, the stream or the account. Retry later. */
  | 'throttled'
  /** 5xx, a connection error, or a timeout. Usually temporary. */
  | 'unavailable'
  | 'expired-iterator'
  | 'expired-token'
  /** The stream or the shard doesn't exist. */
  | 'not-found'
  /** The stream is being changed, or already exists. */
  | 'conflict'
  /** Problem with the credentials, the permissions or an encryption key. */
  | 'denied'
  /** An argument is wrong, for example a sequence number that has expired. */
  | 'invalid'
  /** Another 4xx, for example from a proxy. Says nothing about the arguments. */
  | 'refused'
  | 'aborted'
  /** The caller's deadline has passed. `message` names the call. */
  | 'deadline';

export type KinesisFailure = {
  readonly kind: KinesisFailureKind;
  /** For logs: name and message of the exception. */
  readonly message: string;
};

const kinds: ReadonlyMap<string, KinesisFailureKind> = new Map([
  ['ProvisionedThroughputExceededException', 'throttled'],
  ['LimitExceededException', 'throttled'],
  ['KMSThrottlingException', 'throttled'],
  ['ThrottlingException', 'throttled'],
  ['Throttling', 'throttled'],
  ['RequestLimitExceeded', 'throttled'],
  ['RequestAbortedException', 'unavailable'],
  ['RequestTimeoutException', 'unavailable'],
  ['ExpiredIteratorException', 'expired-iterator'],
  ['ExpiredNextTokenException', 'expired-token'],
  ['ResourceNotFoundException', 'not-found'],
  ['ResourceInUseException', 'conflict'],
  ['InvalidArgumentException', 'invalid'],
  ['ValidationException', 'invalid'],
  ['ValidationError', 'invalid'],
  ['AccessDeniedException', 'denied'],
  ['CredentialsProviderError', 'denied'],
  ['ExpiredTokenException', 'denied'],
  ['IncompleteSignature', 'denied'],
  ['InvalidClientTokenId', 'denied'],
  ['InvalidSignatureException', 'denied'],
  ['KMSAccessDeniedException', 'denied'],
  ['KMSDisabledException', 'denied'],
  ['KMSInvalidStateException', 'denied'],
  ['KMSNotFoundException', 'denied'],
  ['KMSOptInRequired', 'denied'],
  ['MissingAuthenticationToken', 'denied'],
  ['OptInRequired', 'denied'],
  ['UnrecognizedClientException', 'denied'],
]);

/**
 * Unknown exceptions are classified by their HTTP status: 429 is throttled, other 4xx are refused.
 * All others are unavailable, including errors without a response.
 */
export function toKinesisFailure(error: unknown): KinesisFailure {
  if (!(error instanceof Error)) return { kind: 'unavailable', message: String(error) };
  const message = `${error.name}: ${error.message}`;
  const known = kinds.get(error.name);
  if (known !== undefined) return { kind: known, message };
  const status = getHttpStatus(error);
  if (status === 429) return { kind: 'throttled', message };
  if (status >= 400 && status < 500) return { kind: 'refused', message };
  return { kind: 'unavailable', message };
}

/** Errors of the SDK have `$metadata.httpStatusCode`. Returns 0 if there was no response. */
function getHttpStatus(error: Error): number {
  const metadata: unknown = Reflect.get(error, '$metadata');
  if (typeof metadata !== 'object' || metadata === null) return 0;
  const status: unknown = Reflect.get(metadata, 'httpStatusCode');
  return typeof status === 'number' ? status : 0;
}
