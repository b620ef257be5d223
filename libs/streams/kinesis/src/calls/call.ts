/** Single calls to Kinesis, and calls with retries. The SDK itself never retries. */
import {
  type BackoffPolicy,
  fail,
  formatDuration,
  fullJitterMs,
  ok,
  type Result,
  systemClock,
} from '@windlass/base';
import { type KinesisFailure, toKinesisFailure } from './failure.ts';
import { systemTiming, type Timing } from './timing.ts';

/** Options for the SDK. */
type SendOptions = { readonly abortSignal: AbortSignal };

/** Sends a request, and parses its response. Whatever it throws becomes the failure of the attempt. */
export type Send<Output> = (options: SendOptions) => Promise<Output>;

/** The slowest of these calls, a page of 1,000 shards, takes less than a second. */
const controlAttemptTimeoutMs = 10_000;
/** Enough for transient errors, but few enough to report an outage within seconds. */
const unavailableAttemptsMax = 5;
/** An account can make 5 calls per second (ListShards: 1,000), shared by all workers. */
const retryDelays: BackoffPolicy = { initialMs: 100, maxMs: 3_000 };

/** Makes one attempt. Returns as soon as the signal aborts, even in the middle of a response. */
export async function callOnce<Output>(
  send: Send<Output>,
  attemptTimeoutMs: number,
  signal: AbortSignal,
): Promise<Result<Output, KinesisFailure>> {
  if (signal.aborted) return fail(aborted);
  const controller = new AbortController();
  const outcome = Promise.withResolvers<Result<Output, KinesisFailure>>();
  const giveUp = (failure: KinesisFailure) => {
    outcome.resolve(fail(failure));
    controller.abort();
  };
  const onAbort = () => giveUp(aborted);
  const timer = setTimeout(() => {
    giveUp(toTimeout('unavailable', attemptTimeoutMs));
  }, attemptTimeoutMs);
  signal.addEventListener('abort', onAbort, { once: true });
  const request = async () => {
    try {
      outcome.resolve(ok(await send({ abortSignal: controller.signal })));
    } catch (error) {
      outcome.resolve(fail(toKinesisFailure(error)));
    }
  };
  void request();
  try {
    return await outcome.promise;
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', onAbort);
  }
}

export type RetryOptions = {
  readonly attemptTimeoutMs: number;
  /** For all attempts and the delays between them. */
  readonly deadlineMs: number;
  readonly signal: AbortSignal;
  readonly timing: Timing;
};

/**
 * Retries with full jitter: after throttling until the deadline, and up to five attempts if Kinesis
 * is unavailable. Use it only for idempotent calls.
 */
export async function callWithRetries<Output>(
  send: Send<Output>,
  call: RetryOptions,
): Promise<Result<Output, KinesisFailure>> {
  const { signal, timing } = call;
  const endMs = timing.clock.monotonicMs() + call.deadlineMs;
  let unavailable = 0;
  for (let failures = 1; ; failures += 1) {
    const leftMs = endMs - timing.clock.monotonicMs();
    const result = await callOnce(send, Math.min(call.attemptTimeoutMs, leftMs), signal);
    if (result.ok) return result;
    const { kind, message } = result.error;
    if (kind !== 'throttled' && kind !== 'unavailable') return result;
    if (kind === 'unavailable') unavailable += 1;
    if (unavailable >= unavailableAttemptsMax) return result;
    const pauseMs = fullJitterMs(failures, retryDelays, timing.random);
    if (timing.clock.monotonicMs() + pauseMs >= endMs) {
      if (kind === 'throttled') return fail({ kind: 'deadline', message });
      return fail(toTimeout('deadline', call.deadlineMs));
    }
    await timing.sleep(pauseMs, signal);
  }
}

type DeadlineCalls = {
  readonly call: <Output>(send: Send<Output>) => Promise<Result<Output, KinesisFailure>>;
  readonly leftMs: () => number;
};

/** Several calls with one deadline. Each call gets the time that is left. */
export function callsUntil({
  deadlineMs,
  signal,
}: Pick<RetryOptions, 'deadlineMs' | 'signal'>): DeadlineCalls {
  const endMs = systemClock.monotonicMs() + deadlineMs;
  const leftMs = () => endMs - systemClock.monotonicMs();
  const options = { attemptTimeoutMs: controlAttemptTimeoutMs, signal, timing: systemTiming };
  const call = <Output>(send: Send<Output>) =>
    callWithRetries(send, { ...options, deadlineMs: leftMs() });
  return { call, leftMs };
}

export function toTimeout(kind: 'unavailable' | 'deadline', timeoutMs: number): KinesisFailure {
  return { kind, message: `Kinesis timed out after ${formatDuration(timeoutMs)}`, isTimeout: true };
}

const aborted: KinesisFailure = { kind: 'aborted', message: 'the request was cancelled' };
