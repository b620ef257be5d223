/**
 * A session with unary calls, without the client library, so that a bug in the library can't hide
 * one in the lock manager. Each operation is retried until its outcome is known
 * or the session is over.
 */
import { pause, type Random } from '@windlass/base';
import { type Grant, LockCode, LockCodeSchema, LockMode, LockScope } from '@windlass/proto/lock/v1';
import type { LockCall, LockCallResult, LockNodes } from './lock-nodes.ts';
import type {
  AcquireOutcome,
  Held,
  LockKind,
  LockRequest,
  LockSession,
  Lost,
  ReleaseOutcome,
  Unexpected,
} from './session.ts';

export type PlainSessionOptions = {
  readonly nodes: LockNodes;
  readonly ttlMs: number;
  readonly clientName: string;
  /** Default: regional. */
  readonly scope?: LockScope;
  readonly random: Random;
};

/** A running node responds immediately. A paused one never does. */
const attemptMs = 1_000;
/** Time for the response, in addition to the wait of an acquire. */
const responseMs = 1_000;
/** Number of renewals per TTL. */
const renewalsPerTtl = 4;
/** The session's deadline is this much earlier than its TTL, because of clock drift and delays. */
const safetyMs = 50;
const safetyShare = 0.01;
/** An operation is retried for as long as the session can live. */
const retryForMs = 30_000;
const openingMs = 10_000;

const modes = {
  exclusive: LockMode.EXCLUSIVE,
  shared: LockMode.SHARED,
  semaphore: LockMode.SEMAPHORE,
} as const satisfies Record<LockKind['mode'], LockMode>;

/** Null if no node opens one. */
export async function openPlainSession(options: PlainSessionOptions): Promise<LockSession | null> {
  const { nodes, ttlMs, clientName, random, scope = LockScope.REGIONAL } = options;
  const request = { ttlMs, clientName, scope };
  const opened = await nodes.call((calls, call) => calls.openSession(request, call), {
    attemptMs,
    untilMs: performance.now() + openingMs,
    random,
  });
  if (opened.kind !== 'ok') return null;
  const { sessionId } = opened.value;
  return new PlainSession(options, { sessionId, scope }, opened.sentMs);
}

type SessionKey = { readonly sessionId: bigint; readonly scope: LockScope };

class PlainSession implements LockSession {
  readonly ttlMs: number;
  readonly #nodes: LockNodes;
  readonly #random: Random;
  readonly #session: SessionKey;
  readonly #stopped = new AbortController();
  readonly #renewing: Promise<void>;
  #sequence = 0n;
  /** A time of performance.now(). */
  #reliableUntilMs: number;
  #isLost = false;
  /** A rejected renewal, which the next operation reports. */
  #renewalRejected: Unexpected | Lost | null = null;

  constructor(options: PlainSessionOptions, session: SessionKey, openedMs: number) {
    this.ttlMs = options.ttlMs;
    this.#nodes = options.nodes;
    this.#random = options.random;
    this.#session = session;
    this.#reliableUntilMs = this.#deadlineFrom(openedMs);
    this.#renewing = this.#renew();
  }

  async acquire({ key, kind, waitMs }: LockRequest): Promise<AcquireOutcome> {
    if (this.#renewalRejected !== null) return this.#renewalRejected;
    const sequence = this.#next();
    const { mode, limit } = kind;
    const { scope, sessionId } = this.#session;
    const permits = limit === 0 ? 0 : 1;
    const acquire = { key, mode: modes[mode], limit, permits, waitMs, scope };
    const request = { sessionId, sequence, acquire };
    const response = await this.#call(
      (calls, call) =>
        waitMs === 0
          ? calls.tryAcquire(request, call).then(({ grant }) => grant)
          : calls.acquire(request, call).then(({ grant }) => grant),
      waitMs + responseMs,
    );
    switch (response.kind) {
      case 'ok':
        return response.value === undefined
          ? { kind: 'not-granted' }
          : { kind: 'granted', held: this.#held(key, response.value) };
      case 'rejected':
        return notGranted.has(response.code) ? { kind: 'not-granted' } : this.#rejected(response);
      default:
        return this.#handleNoResponse(response);
    }
  }

  stopRenewing(): Promise<void> {
    this.#stopped.abort();
    return this.#renewing;
  }

  async close(): Promise<void> {
    await this.stopRenewing();
    // If this gets no response, the session ends with its TTL.
    await this.#call((calls, call) => calls.closeSession(this.#session, call), attemptMs);
    this.#isLost = true;
  }

  #held(key: string, grant: Grant): Held {
    let isReleased = false;
    const release = async (): Promise<ReleaseOutcome> => {
      isReleased = true;
      let attempts = 0;
      const { scope, sessionId } = this.#session;
      const request = { sessionId, release: { key, token: grant.token, scope } };
      const response = await this.#call((calls, call) => {
        attempts += 1;
        return calls.release(request, call);
      }, attemptMs);
      switch (response.kind) {
        case 'ok':
          return { kind: 'released' };
        case 'rejected':
          if (attempts > 1 && response.code === LockCode.NOT_HELD) return { kind: 'released' };
          return this.#rejected(response);
        default:
          return this.#handleNoResponse(response);
      }
    };
    return {
      token: Number(grant.token),
      remainingMs: () => (isReleased ? 0 : this.#remainingMs()),
      release,
    };
  }

  #next(): bigint {
    this.#sequence += 1n;
    return this.#sequence;
  }

  #remainingMs(): number {
    return this.#isLost ? 0 : Math.max(0, this.#reliableUntilMs - performance.now());
  }

  #deadlineFrom(sentMs: number): number {
    return sentMs + this.ttlMs * (1 - safetyShare) - safetyMs;
  }

  #call<Value>(call: LockCall<Value>, timeoutMs: number): Promise<LockCallResult<Value>> {
    const untilMs = performance.now() + retryForMs;
    return this.#nodes.call(call, { attemptMs: timeoutMs, untilMs, random: this.#random });
  }

  async #renew(): Promise<void> {
    const { signal } = this.#stopped;
    const everyMs = this.ttlMs / renewalsPerTtl;
    while (!this.#isLost) {
      await pause(everyMs, signal);
      if (signal.aborted) return;
      const response = await this.#nodes.call(
        (calls, call) => calls.renewSession(this.#session, call),
        {
          attemptMs: everyMs,
          untilMs: this.#reliableUntilMs,
          random: this.#random,
        },
      );
      // A renewal that was sent in time counts, even if renewals have stopped since then.
      if (response.kind === 'ok') {
        this.#reliableUntilMs = Math.max(
          this.#reliableUntilMs,
          this.#deadlineFrom(response.sentMs),
        );
      }
      if (response.kind === 'rejected') this.#renewalRejected = this.#rejected(response);
    }
  }

  /** Handles a rejected operation, which is only valid if the session may have ended. */
  #rejected({
    code,
    message,
  }: Extract<LockCallResult<never>, { kind: 'rejected' }>): Lost | Unexpected {
    const leftMs = this.#remainingMs();
    const isLost = code === LockCode.SESSION_EXPIRED || code === LockCode.NOT_HELD;
    if (isLost && leftMs === 0) {
      this.#isLost = true;
      return { kind: 'lost' };
    }
    const name = LockCodeSchema.value[code]?.name ?? String(code);
    if (code !== LockCode.SESSION_EXPIRED) return unexpected(`${name}: ${message}`);
    this.#isLost = true;
    const detail = `${name}, ${Math.round(leftMs)} ms before its end: ${message}`;
    return { kind: 'unexpected', rule: 'expired-early', detail };
  }

  #handleNoResponse(response: Extract<LockCallResult<never>, { kind: 'broken' | 'timeout' }>) {
    if (response.kind === 'broken') return unexpected(response.message);
    this.#isLost = true;
    return { kind: 'lost' } as const;
  }
}

/** The wait is over, or the call was cancelled by its deadline. */
const notGranted: ReadonlySet<LockCode> = new Set([
  LockCode.HELD,
  LockCode.WAIT_TIMEOUT,
  LockCode.CANCELLED,
]);

function unexpected(detail: string): Unexpected {
  return { kind: 'unexpected', rule: 'unexpected-answer', detail };
}
