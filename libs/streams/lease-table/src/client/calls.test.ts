import { ConditionalCheckFailedException } from '@aws-sdk/client-dynamodb';
import { seededRandom } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import { describe, expect, it } from 'vitest';
import { type CallReport, newCaller } from './calls.ts';
import { classifyError } from './failures.ts';

const spec = { operation: 'renew', tableName: 'app', access: 'write' } as const;

function named(name: string, httpStatusCode = 400): Error {
  return Object.assign(new Error(name), { name, $metadata: { httpStatusCode } });
}

const throttled = () => named('ProvisionedThroughputExceededException');
const failedCondition = () =>
  new ConditionalCheckFailedException({ message: 'no', $metadata: {}, Item: { a: { S: 'b' } } });

/** Gives these responses one after the other, then repeats the last one. Errors are thrown. */
function setUp(...responses: (object | Error)[]) {
  const reports: CallReport[] = [];
  let attemptCount = 0;
  const caller = newCaller({
    retry: { attemptsMax: 4, initialMs: 1, maxMs: 2, callDeadlineMs: 60_000 },
    random: seededRandom('calls'),
    onCall: (report) => reports.push(report),
  });
  const send = async () => {
    const response = responses[Math.min(attemptCount, responses.length - 1)] ?? {};
    attemptCount += 1;
    if (response instanceof Error) throw response;
    return response;
  };
  return { call: (signal?: AbortSignal) => caller.call(spec, send, signal && { signal }), reports };
}

describe('call', () => {
  it('returns the response, and reports one attempt with its consumed capacity', async () => {
    const { call, reports } = setUp({ ConsumedCapacity: { CapacityUnits: 2.5 } });
    expect(await call()).toMatchObject({ kind: 'done', mayHaveHappened: false });
    expect(reports).toMatchObject([{ ...spec, outcome: 'done', attempts: ['done'], units: 2.5 }]);
  });

  it('retries after throttling, and reports the result of each request', async () => {
    const { call, reports } = setUp(throttled(), throttled(), {});
    expect(await call()).toMatchObject({ kind: 'done', mayHaveHappened: false });
    expect(reports).toMatchObject([
      { outcome: 'done', attempts: ['throttled', 'throttled', 'done'] },
    ]);
  });

  it('returns `throttled` after the last attempt', async () => {
    const { call, reports } = setUp(throttled());
    expect(await call()).toEqual({ kind: 'throttled', tableName: 'app', attemptCount: 4 });
    expect(reports).toMatchObject([{ outcome: 'throttled', attempts: Array(4).fill('throttled') }]);
  });

  it('reports that a write may have succeeded if an earlier attempt timed out', async () => {
    const { call } = setUp(named('TimeoutError'), failedCondition());
    expect(await call()).toEqual({
      kind: 'condition-failed',
      item: { a: { S: 'b' } },
      mayHaveHappened: true,
    });
    expect(await setUp(throttled(), failedCondition()).call()).toMatchObject({
      mayHaveHappened: false,
    });
  });

  it('never returns `throttled`, which means not applied, if an attempt timed out', async () => {
    const { call } = setUp(named('InternalServerError', 500), throttled());
    await expect(call()).rejects.toMatchObject({ code: 'unavailable' });
  });

  it.each([
    [named('ResourceNotFoundException'), { kind: 'table-missing', tableName: 'app' }],
    [
      named('AccessDeniedException'),
      { kind: 'access-denied', tableName: 'app', reason: 'AccessDeniedException' },
    ],
    [
      Object.assign(named('AccessDeniedException'), {
        message: 'User: arn:aws:iam::1:user/a is not authorized to perform: dynamodb:Scan on x',
      }),
      {
        kind: 'access-denied',
        tableName: 'app',
        reason: 'AccessDeniedException: no permission for dynamodb:Scan',
      },
    ],
  ])('returns %s as a value, without a retry', async (error, expected) => {
    const { call, reports } = setUp(error);
    expect(await call()).toEqual(expected);
    expect(reports).toMatchObject([{ attempts: [expected.kind] }]);
  });

  it('throws `internal` with the cause if retries are useless', async () => {
    const error = named('ValidationException');
    await expect(setUp(error).call()).rejects.toMatchObject({
      code: 'internal',
      cause: error,
      message: expect.stringContaining(error.message),
    });
  });

  it('times out at its deadline, even if the request hangs', async () => {
    const caller = newCaller({ retry: { callDeadlineMs: 20 } });
    const never = (signal: AbortSignal) =>
      new Promise<object>((_, reject) => {
        signal.addEventListener('abort', () => reject(named('AbortError', 0)));
      });
    await expect(caller.call(spec, never)).rejects.toMatchObject({ code: 'deadline' });
  });

  it('stops when its signal aborts, and throws its reason if that is a WindlassError', async () => {
    const reason = new WindlassError('unavailable', 'the worker stops');
    const { call, reports } = setUp({});
    await expect(call(AbortSignal.abort(reason))).rejects.toBe(reason);
    expect(reports).toMatchObject([{ outcome: 'deadline' }]);
  });
});

describe('classifyError', () => {
  it.each([
    [named('ThrottlingException'), 'throttled'],
    [named('RequestLimitExceeded'), 'throttled'],
    [named('UnrecognizedClientException'), 'access-denied'],
    [named('SyntaxError', 200), 'unavailable'],
    [named('CredentialsProviderError', 0), 'access-denied'],
    [named('ResourceInUseException'), 'table-busy'],
    [named('SomethingNew', 503), 'unavailable'],
    [Object.assign(new Error('reset'), { code: 'ECONNRESET' }), 'unavailable'],
    [named('ValidationException'), 'rejected'],
    [new TypeError('a bug'), 'rejected'],
    ['text', 'rejected'],
  ])('classifies %s as %s', (error, kind) => expect(classifyError(error)).toMatchObject({ kind }));

  it('allows a retry after the SDK has corrected its clock', () => {
    const error = named('RequestTimeTooSkewed', 403);
    Object.assign(error, { $metadata: { httpStatusCode: 403, clockSkewCorrected: true } });
    expect(classifyError(error)).toEqual({ kind: 'clock-corrected' });
  });
});
