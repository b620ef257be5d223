/** The client of the lock manager. Start with `createLockClient`, then read lock-session.ts. */
import { LockMode, LockScope } from '@windlass/lock-wire';
import type { NodeCalls } from './call-node.ts';
import {
  type Observation,
  type ObserveOptions,
  observeLeader,
  type WatchItem,
  type WatchOptions,
  watchLocks,
} from './changes.ts';
import type { HeldLock } from './held-lock.ts';
import { campaign, type ElectOptions, type Leadership } from './leadership.ts';
import { LockError } from './lock-error.ts';
import { LockFunctions } from './lock-functions.ts';
import { LockSession } from './lock-session.ts';
import {
  type AcquireOptions,
  createAcquireRequest,
  exclusiveSpec,
  type LockClientOptions,
  type LockSpec,
  type PermitOptions,
  type WaitOptions,
} from './options.ts';
import {
  closeSession,
  type ForceReleaseOptions,
  forceReleaseLock,
  type ListOptions,
  type LockPage,
  type LockReading,
  listLocks,
  readLock,
  type Validity,
  validateToken,
} from './reads.ts';
import { type Runtime, systemRuntime } from './runtime.ts';
import { callDeadlineMsDefault } from './session/limits.ts';
import { createTransport, type Transport } from './transport.ts';

/** A lock that is held. `await using` releases it. */
export type Lock = Pick<
  HeldLock,
  | 'key'
  | 'token'
  | 'lastExclusiveToken'
  | 'ttlMs'
  | 'signal'
  | 'throwIfLost'
  | 'remainingMs'
  | 'release'
  | typeof Symbol.asyncDispose
>;

export type Semaphore = {
  /** Waits for permits. */
  readonly acquire: (options?: PermitOptions) => Promise<Lock>;
  /** Returns null if the permits aren't free. */
  readonly tryAcquire: (options?: Omit<PermitOptions, 'waitMs'>) => Promise<Lock | null>;
};

export type LockClient = {
  /**
   * Waits for a lock. A nested shared acquire() can wait behind a writer that waits for its outer
   * hold, until one of them times out. To nest, use withLock() or `reentrant`.
   *
   * @throws LockError
   */
  readonly acquire: (key: string, options?: AcquireOptions) => Promise<Lock>;
  /** Returns null if the lock isn't free. @throws LockError */
  readonly tryAcquire: (
    key: string,
    options?: Omit<AcquireOptions, 'waitMs'>,
  ) => Promise<Lock | null>;
  /**
   * Runs a function with a lock, and always releases it. Call `lock.throwIfLost()` in it: the
   * result is that of the function, even if the lock was lost. Inside the function, another request
   * for the same lock fails immediately, because it would wait for itself. Two readers are allowed,
   * and so is `reentrant`.
   */
  readonly withLock: <Value>(
    key: string,
    run: (lock: Lock) => Promise<Value>,
    options?: AcquireOptions,
  ) => Promise<Value>;
  /** Permits that several clients can hold. Another limit can be used when all are released. */
  readonly semaphore: (key: string, limit: number) => Semaphore;
  /** Waits until this client is the leader. By default, there is no time limit. */
  readonly elect: (election: string, options?: ElectOptions) => Promise<Leadership>;
  /**
   * The current leader, and then each change. During an outage, it reports `stale`, and retries
   * until the signal aborts.
   *
   * @throws LockError if the request is rejected permanently, or the client is closed
   */
  readonly observe: (
    election: string,
    options?: ObserveOptions,
  ) => AsyncGenerator<Observation, void, undefined>;
  readonly get: (key: string) => Promise<LockReading>;
  /** Fetches the pages one by one. */
  readonly list: (options?: ListOptions) => AsyncGenerator<LockPage, void, undefined>;
  /** The changes of locks. It handles outages and throws like observe(). */
  readonly watch: (options?: WatchOptions) => AsyncGenerator<WatchItem, void, undefined>;
  /** Whether a token still holds its lock. */
  readonly validate: (key: string, token: number) => Promise<Validity>;
  /** Revokes a lock from its holders. For operators. Returns how many holds were released. */
  readonly forceRelease: (key: string, options: ForceReleaseOptions) => Promise<number>;
  /**
   * Releases all locks. Waiting calls fail with `Closed`. withLock() callbacks keep their locks
   * until they have stopped, for up to 10 seconds.
   */
  readonly close: () => Promise<void>;
  readonly [Symbol.asyncDispose]: () => Promise<void>;
};

/** Maximum delay of setTimeout. Longer timers fire immediately. */
const durationMsMax = 2 ** 31 - 1;

/**
 * The client has one session. It is opened with the first request for a lock, and kept until the
 * client is closed, even if connections break or the leader changes.
 */
export function createLockClient(options: LockClientOptions): LockClient {
  return assembleClient(options, createTransport(options), systemRuntime);
}

/** Like createLockClient(), with an injected transport and clock, for tests. */
export function assembleClient(
  options: LockClientOptions,
  transport: Transport,
  runtime: Runtime,
): LockClient {
  const { addresses, callDeadlineMs = callDeadlineMsDefault } = options;
  // Node.js runs TypeScript without checking types, so the values can be anything.
  if (!Array.isArray(addresses) || addresses.length === 0) {
    throw new LockError('Invalid', 'addresses: must be a list with at least one address');
  }
  requireOneOf('scope', options.scope, ['regional', 'global']);
  // Check this here: grpc-js only throws when it first uses an address, which may be in a timer.
  const malformed = addresses.find((address) => !addressPattern.test(address));
  if (malformed !== undefined) {
    throw new LockError('Invalid', `addresses: '${malformed}' is not host:port`);
  }
  for (const [name, value] of Object.entries({ ttlMs: options.ttlMs ?? 0, callDeadlineMs })) {
    if (Number.isInteger(value) && value >= 0 && value <= durationMsMax) continue;
    throw new LockError('Invalid', `${name}: must be a whole number of milliseconds, got ${value}`);
  }
  const scope = options.scope === 'global' ? LockScope.Global : LockScope.Regional;
  const settings = {
    addresses,
    scope,
    ttlMs: options.ttlMs ?? 0,
    preferredTtlMs: options.preferredTtlMs ?? 0,
    clientName: options.clientName ?? '',
    retriesAcquires: options.retryAcquires ?? true,
    closeSession: (sessionId: number) => closeSession(calls, sessionId),
  };
  const session = new LockSession(settings, transport, runtime);
  const functions = new LockFunctions(runtime.after);
  const closing = new AbortController();
  const calls: NodeCalls = {
    addresses,
    scope,
    transport,
    runtime,
    callDeadlineMs,
    closing: closing.signal,
    preferred: () => session.address,
  };

  async function acquire(key: string, spec: LockSpec, wait: WaitOptions): Promise<HeldLock> {
    const request = createAcquireRequest(key, spec, wait, callDeadlineMs, runtime.nowMs());
    return session.acquire(request, functions.findOuter(key, spec, wait.waitMs === 0));
  }

  async function tryAcquire(key: string, spec: LockSpec, wait: WaitOptions): Promise<Lock | null> {
    try {
      return await acquire(key, spec, { ...wait, waitMs: 0 });
    } catch (error) {
      if (error instanceof LockError && error.code === 'Held') return null;
      throw error;
    }
  }

  async function close(): Promise<void> {
    closing.abort();
    const running = functions.others();
    if (running.length > 0) {
      session.stop();
      await functions.stopped(running);
    }
    await session.close();
    transport.close();
  }

  return {
    acquire: async (key, wait = {}) => acquire(key, toLockSpec(wait), wait),
    tryAcquire: async (key, wait = {}) => tryAcquire(key, toLockSpec(wait), wait),
    withLock: async (key, run, wait = {}) => {
      await using lock = await acquire(key, toLockSpec(wait), wait);
      return await functions.run(lock, run);
    },
    semaphore: (key, limit) => ({
      acquire: (wait = {}) => acquire(key, toSemaphoreSpec(limit, wait), wait),
      tryAcquire: (wait = {}) => tryAcquire(key, toSemaphoreSpec(limit, wait), wait),
    }),
    elect: (election, wait = {}) =>
      campaign({ value: options.clientName || 'leader', ...wait }, (spec) =>
        acquire(election, exclusiveSpec, spec),
      ),
    observe: (election, until = {}) => observeLeader(calls, election, until),
    get: (key) => readLock(calls, key),
    list: (page = {}) => listLocks(calls, page),
    watch: (from = {}) => watchLocks(calls, from),
    validate: (key, token) => validateToken(calls, key, token),
    forceRelease: (key, which) => forceReleaseLock(calls, key, which),
    close,
    [Symbol.asyncDispose]: close,
  };
}

/** Also allows the prefix `dns:///`. */
const addressPattern = /^(?:dns:\/\/\/)?[^\s,/]+:\d{1,5}$/;

function toLockSpec({ mode, reentrant }: AcquireOptions): LockSpec {
  requireOneOf('mode', mode, ['exclusive', 'shared']);
  return {
    mode: mode === 'shared' ? LockMode.Shared : LockMode.Exclusive,
    permits: 0,
    limit: 0,
    isReentrant: reentrant ?? false,
  };
}

function requireOneOf(name: string, value: string | undefined, allowed: readonly string[]): void {
  if (value === undefined || allowed.includes(value)) return;
  throw new LockError('Invalid', `${name}: must be ${allowed.join(' or ')}, got ${value}`);
}

function toSemaphoreSpec(limit: number, { permits = 1 }: PermitOptions): LockSpec {
  return { mode: LockMode.Semaphore, permits, limit, isReentrant: false };
}
