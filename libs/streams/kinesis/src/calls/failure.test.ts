import { describe, expect, it } from 'vitest';
import { toKinesisFailure } from './failure.ts';

function named(name: string, status?: number): Error {
  const error = new Error('no');
  error.name = name;
  const metadata = status === undefined ? {} : { httpStatusCode: status };
  return Object.assign(error, { $metadata: metadata });
}

describe('toKinesisFailure', () => {
  it.each([
    ['ProvisionedThroughputExceededException', 400, 'throttled'],
    ['LimitExceededException', 400, 'throttled'],
    ['KMSThrottlingException', 400, 'throttled'],
    ['ExpiredIteratorException', 400, 'expired-iterator'],
    ['ResourceNotFoundException', 400, 'not-found'],
    ['ResourceInUseException', 400, 'conflict'],
    ['AccessDeniedException', 400, 'denied'],
    ['CredentialsProviderError', undefined, 'no-credentials'],
    ['InvalidArgumentException', 400, 'invalid'],
    ['RequestTimeoutException', 408, 'unavailable'],
    ['SomethingNew', 400, 'rejected'],
    ['SomethingNew', 429, 'throttled'],
    ['InternalFailure', 500, 'unavailable'],
    ['ServiceUnavailable', 503, 'unavailable'],
    ['Error', undefined, 'unavailable'],
    ['SyntaxError', 200, 'unavailable'],
  ] as const)('%s with status %s is %s', (name, status, kind) => {
    const message = expect.stringContaining(`${name}: no`);
    expect(toKinesisFailure(named(name, status))).toEqual({ kind, message });
  });

  it('names the service for a network error', () => {
    const error = Object.assign(new AggregateError([]), { code: 'ECONNREFUSED' });
    expect(toKinesisFailure(error).message).toBe('Kinesis is unavailable (ECONNREFUSED)');
  });

  it('handles values that are not errors', () => {
    expect(toKinesisFailure('gone')).toEqual({ kind: 'unavailable', message: 'gone' });
  });
});
