/**
 * Users that record each of their steps. Each one has a client of the library with one session, and
 * runs one operation at a time. If the outcome of an operation is unknown, the client is replaced
 * by a new one. So the operations of the old and the new session can't be mixed up.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@windlass/base';
import { createLockClient, type Lock, type LockClient, LockError } from '../index.ts';
import type { HistoryRecorder } from './history-recorder.ts';
import type { LockKind, LockRequest } from './session.ts';

export type UserOptions = {
  readonly addresses: readonly string[];
  readonly credentials: { readonly token?: string };
  /** Of all keys. */
  readonly prefix: string;
  /** Multiplies all pauses, so that other workloads get CPU too. */
  readonly slowdown: number;
  readonly scope: 'regional' | 'global';
  readonly ttlMs: number;
  readonly recorder: HistoryRecorder;
  readonly random: Random;
  readonly signal: AbortSignal;
};

type LockTarget = LockKind & { readonly key: string };

/** Few keys, so that there is always contention. The second one is used in two modes. */
const targets: readonly LockTarget[] = [
  { key: 'exclusive', mode: 'exclusive', limit: 0 },
  { key: 'mixed', mode: 'exclusive', limit: 0 },
  { key: 'mixed', mode: 'shared', limit: 0 },
  { key: 'mixed', mode: 'shared', limit: 0 },
  { key: 'semaphore', mode: 'semaphore', limit: 2 },
];

/**
 * Share of rounds with a lock that no other client uses. They are fast, and add many operations.
 */
const ownChance = 0.3;
const ownRounds = 5;

/** Keys that readers read. Not the semaphore, because its holds make the check expensive. */
const readKeys = ['exclusive', 'mixed'];

const waitMs = 8_000;
const holdMsMax = 30;
const readPauseMs = 50;

/** Errors that the library can return for valid requests when nodes fail. */
const outcomesUnknown: ReadonlySet<string> = new Set([
  'WaitTimeout',
  'Unavailable',
  'NotHeld',
  'NotLeader',
  'SessionExpired',
]);

/** Uses locks until the signal aborts. Rejects if a client sees an unexpected error. */
export async function runUser(options: UserOptions): Promise<void> {
  const { signal } = options;
  let client = openClient(options);
  const closing: Promise<void>[] = [];
  while (!signal.aborted) {
    if (await useAny(client, options)) continue;
    options.recorder.closeSession(client.session);
    closing.push(client.locks.close());
    client = openClient(options);
  }
  await Promise.all([...closing, client.locks.close()]);
}

/** Reads holders and tokens until the signal aborts. Failed reads don't count. */
export async function runReader(options: UserOptions): Promise<void> {
  const { addresses, credentials, random, recorder, scope, signal } = options;
  const locks = createLockClient({ ...credentials, addresses, scope, callDeadlineMs: 1_000 });
  let seen = { key: '', token: 0 };
  while (!signal.aborted) {
    const key = options.prefix + random.pick(readKeys);
    try {
      const get = recorder.call(key, { kind: 'get' });
      const { lock } = await locks.get(key);
      const holders = lock.holders.map(({ clientName, token }) => {
        return { session: Number(clientName), token };
      });
      recorder.complete(get, { kind: 'holders', holders });
      const validate = recorder.call(seen.key, { kind: 'validate', token: seen.token });
      if (seen.token > 0) {
        const valid = await locks.validate(seen.key, seen.token);
        recorder.complete(validate, { kind: 'validity', valid });
      }
      seen = { key, token: holders[0]?.token ?? 0 };
    } catch (error) {
      if (!(error instanceof LockError) || !outcomesUnknown.has(error.code)) throw error;
    }
    await sleep(options.slowdown * readPauseMs);
  }
  await locks.close();
}

type UserClient = {
  readonly session: number;
  readonly locks: LockClient;
  sequence: number;
  /** A lock that is held as long as the session lives. Null until this first step is done. */
  sentinel: Lock | null;
};

function openClient({ addresses, credentials, recorder, scope, ttlMs }: UserOptions): UserClient {
  const session = recorder.newSession();
  const clientName = String(session);
  const locks = createLockClient({
    ...credentials,
    addresses,
    scope,
    clientName,
    retryAcquires: false,
    ttlMs,
  });
  return { session, locks, sequence: 0, sentinel: null };
}

/** Returns false if the outcome is unknown. */
async function useAny(client: UserClient, options: UserOptions): Promise<boolean> {
  const { random } = options;
  if (client.sentinel !== null) {
    if (random.chance(ownChance)) return useOwnLock(client, options);
    return useLock(client, options, random.pick(targets));
  }
  const target: LockTarget = {
    key: `sentinel of ${client.session}`,
    mode: 'exclusive',
    limit: 0,
  };
  const taken = await acquire(client, options, target, false);
  if (taken.kind === 'granted') client.sentinel = taken.lock;
  return taken.kind === 'granted';
}

async function useLock(
  client: UserClient,
  options: UserOptions,
  target: LockTarget,
): Promise<boolean> {
  const { random } = options;
  const taken = await acquire(client, options, target, random.chance(0.25));
  if (taken.kind !== 'granted') return taken.kind === 'held';
  const { lock } = taken;
  await sleep(options.slowdown * random.integer(0, holdMsMax));
  return release(client, options, lock);
}

/** Acquires and releases an uncontended lock, several times without a pause. */
async function useOwnLock(client: UserClient, options: UserOptions): Promise<boolean> {
  const target: LockTarget = { key: `own of ${client.session}`, mode: 'exclusive', limit: 0 };
  for (let round = 0; round < ownRounds; round += 1) {
    const taken = await acquire(client, options, target, false);
    if (taken.kind !== 'granted') return false;
    if (!(await release(client, options, taken.lock))) return false;
  }
  return true;
}

type Taken =
  | { readonly kind: 'granted'; readonly lock: Lock }
  | { readonly kind: 'held' }
  | { readonly kind: 'unknown' };

async function acquire(
  client: UserClient,
  { prefix, recorder }: UserOptions,
  target: LockTarget,
  isTry: boolean,
): Promise<Taken> {
  client.sequence += 1;
  const { locks, sequence, session } = client;
  const { limit, mode } = target;
  const key = prefix + target.key;
  const permits = mode === 'semaphore' ? 1 : 0;
  const call = recorder.call(key, { kind: 'acquire', session, sequence, mode, permits, limit });
  try {
    const lock = await takeLock(locks, { key, kind: target, waitMs: isTry ? 0 : waitMs });
    recorder.complete(call, toOutput(lock));
    if (lock === null) return { kind: 'held' };
    recorder.recordLease(session, lock);
    return { kind: 'granted', lock };
  } catch (error) {
    if (!(error instanceof LockError) || !outcomesUnknown.has(error.code)) throw error;
    recorder.complete(call, null);
    return { kind: 'unknown' };
  }
}

function toOutput(lock: Lock | null) {
  if (lock === null) return { kind: 'held' } as const;
  return { kind: 'granted', token: lock.token } as const;
}

async function release(
  { session, sentinel }: UserClient,
  { recorder }: UserOptions,
  lock: Lock,
): Promise<boolean> {
  recorder.recordLease(session, lock);
  const call = recorder.call(lock.key, { kind: 'release', session, token: lock.token });
  try {
    const { lost } = await lock.release();
    if (!lost) recorder.complete(call, { kind: 'released' });
    // If the session is alive, the response is definite: the session doesn't hold the lock.
    else recorder.complete(call, sentinel?.signal.aborted === false ? { kind: 'not-held' } : null);
    return !lost;
  } catch (error) {
    if (!(error instanceof LockError) || !outcomesUnknown.has(error.code)) throw error;
    recorder.complete(call, null);
    return false;
  }
}

/** Null if the lock is held, and `waitMs` is 0. */
function takeLock(client: LockClient, { key, kind, waitMs }: LockRequest): Promise<Lock | null> {
  if (kind.mode === 'semaphore') {
    const semaphore = client.semaphore(key, kind.limit);
    return waitMs === 0 ? semaphore.tryAcquire() : semaphore.acquire({ waitMs });
  }
  const how = { mode: kind.mode };
  return waitMs === 0 ? client.tryAcquire(key, how) : client.acquire(key, { ...how, waitMs });
}
