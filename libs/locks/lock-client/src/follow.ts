/**
 * Streams of changes (Watch and Observe) that survive broken connections. After a disconnect, they
 * resume on the next node.
 */
import { status } from '@grpc/grpc-js';
import { backoffDelayMs, pause, raceDeadline } from '@windlass/base';
import {
  failureToLockError,
  isTransient,
  mayBeTrustedElsewhere,
  type NodeCalls,
} from './call-node.ts';
import { LockError } from './lock-error.ts';
import {
  failureBackoff,
  staleAfterMs,
  tokenRenewalWaitMs,
  watchIdleTimeoutMs,
} from './session/limits.ts';
import { type CallFailure, toCallFailure } from './transport.ts';

const unauthenticated: number = status.UNAUTHENTICATED;

export type Followed = {
  readonly path: string;
  /** Builds the request for each connection, so that it resumes where the last one stopped. */
  readonly request: () => Uint8Array;
  readonly signal: AbortSignal | undefined;
};

export type FollowedItem =
  | { readonly kind: 'message'; readonly bytes: Uint8Array }
  /** No message has arrived for `staleAfterMs`. At most one comes between two messages. */
  | { readonly kind: 'stale'; readonly error: LockError };

/**
 * Returns the messages of all connections, one after the other. Retries until the caller's signal
 * aborts, and then ends.
 *
 * @throws LockError if the nodes reject the stream permanently, or the client is closed
 */
export async function* follow(
  calls: NodeCalls,
  followed: Followed,
): AsyncGenerator<FollowedItem, void, undefined> {
  const { closing, runtime } = calls;
  const left = new AbortController();
  const over = AbortSignal.any(
    [closing, left.signal, followed.signal].filter((each) => each !== undefined),
  );
  const failures = new StreamFailures(calls);
  const messages = readWithRetries(calls, followed, failures, over);
  try {
    for (;;) {
      const next = messages.next();
      const isLate = (await raceDeadline(next, staleAfterMs, () => null, runtime.after)) === null;
      if (isLate) yield { kind: 'stale', error: failures.toError() };
      const { done, value } = await next;
      if (done === true) break;
      yield { kind: 'message', bytes: value };
    }
  } finally {
    // Also runs if the caller breaks out of its loop, while the retries are still going on.
    left.abort();
    await messages.return();
  }
  if (closing.aborted) throw new LockError('Closed', 'the client is closed');
}

async function* readWithRetries(
  calls: NodeCalls,
  { path, request }: Followed,
  failures: StreamFailures,
  over: AbortSignal,
): AsyncGenerator<Uint8Array, void, undefined> {
  const { preferred, runtime, transport } = calls;
  let address = preferred.get();
  while (!over.aborted) {
    const stream = transport.stream(address, path, request());
    over.addEventListener('abort', stream.cancel, { once: true });
    const idleTimer = createIdleTimer(runtime, stream.giveUpConnection);
    try {
      for await (const message of stream.messages) {
        idleTimer.stop();
        failures.onMessage();
        yield message;
        idleTimer.start();
      }
      failures.add(toCallFailure(new Error('the stream has ended')));
    } catch (error) {
      failures.add(toCallFailure(error));
    } finally {
      idleTimer.stop();
      over.removeEventListener('abort', stream.cancel);
      stream.cancel();
    }
    if (over.aborted) return;
    if (failures.isPermanent()) throw failures.toError();
    address = preferred.failed(address);
    await pause(
      backoffDelayMs(failures.count, failureBackoff, runtime.random),
      over,
      runtime.after,
    );
  }
}

/** The failed attempts since the last message. Decides whether another one is worthwhile. */
class StreamFailures {
  readonly #calls: NodeCalls;
  count = 0;
  #last: CallFailure | null = null;
  /** Consecutive failures of TLS. A node that is down may have a valid certificate. */
  #untrustedCount = 0;
  /** A node has accepted the client's token before. */
  #wasAdmitted = false;
  /** When a node first rejected the token after that. */
  #unauthenticatedSinceMs: number | null = null;

  constructor(calls: NodeCalls) {
    this.#calls = calls;
  }

  onMessage(): void {
    this.count = 0;
    this.#last = null;
    this.#untrustedCount = 0;
    this.#onAdmitted();
  }

  add(failure: CallFailure): void {
    this.count += 1;
    this.#last = failure;
    this.#untrustedCount = failure.code === 'Untrusted' ? this.#untrustedCount + 1 : 0;
    // Only a node sends this code, for example when it has no leader.
    if (failure.code === 'Unavailable') this.#onAdmitted();
    if (failure.status === unauthenticated)
      this.#unauthenticatedSinceMs ??= this.#calls.runtime.nowMs();
  }

  isPermanent(): boolean {
    const failure = this.#last;
    if (failure === null || failure.code === null) return false;
    if (isTransient(failure) || failure.code === 'ResourceExhausted') return false;
    if (failure.status === unauthenticated) return !this.#mayTokenBeRenewed();
    return !mayBeTrustedElsewhere(this.#calls, failure, this.#untrustedCount);
  }

  toError(): LockError {
    if (this.#last !== null) return failureToLockError(this.#last);
    return new LockError('Unavailable', `no response from the lock manager for ${staleAfterMs} ms`);
  }

  #onAdmitted(): void {
    this.#wasAdmitted = true;
    this.#unauthenticatedSinceMs = null;
  }

  #mayTokenBeRenewed(): boolean {
    const nowMs = this.#calls.runtime.nowMs();
    const waitedMs = nowMs - (this.#unauthenticatedSinceMs ?? nowMs);
    return this.#wasAdmitted && waitedMs < tokenRenewalWaitMs;
  }
}

function createIdleTimer({ after }: NodeCalls['runtime'], alarm: () => void) {
  let stop: (() => void) | null = null;
  const start = () => {
    stop = after(watchIdleTimeoutMs, alarm);
  };
  start();
  return {
    start,
    stop: () => {
      stop?.();
      stop = null;
    },
  };
}
