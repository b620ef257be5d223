/** A session that uses the client library. */
import { createLockClient, type Lock, type LockClient, LockError } from '../index.ts';
import type { AcquireOutcome, Held, LockRequest, LockSession, Unexpected } from './session.ts';

export type LibrarySessionOptions = {
  readonly addresses: readonly string[];
  readonly ttlMs: number;
  readonly clientName: string;
  readonly token?: string;
};

/** Expected errors of the library for a valid acquire. */
const notGranted: ReadonlySet<string> = new Set(['Held', 'NotHeld', 'WaitTimeout', 'Unavailable']);

export function openLibrarySession(options: LibrarySessionOptions): LockSession {
  const { ttlMs } = options;
  const client = createLockClient(options);
  return {
    ttlMs,
    acquire: async (request): Promise<AcquireOutcome> => {
      try {
        const lock = await takeLock(client, request);
        return lock === null ? { kind: 'not-granted' } : { kind: 'granted', held: toHeld(lock) };
      } catch (error) {
        if (!(error instanceof LockError)) throw error;
        if (notGranted.has(error.code)) return { kind: 'not-granted' };
        return error.code === 'SessionExpired' ? { kind: 'lost' } : unexpected(error);
      }
    },
    // The library can't simulate this. Only pausing the process would stop its renewals.
    stopRenewing: () => Promise.resolve(),
    close: client.close,
  };
}

/** Null if the lock is held, and `waitMs` is 0. */
export function takeLock(
  client: LockClient,
  { key, kind, waitMs }: LockRequest,
): Promise<Lock | null> {
  if (kind.mode === 'semaphore') {
    const semaphore = client.semaphore(key, kind.limit);
    return waitMs === 0 ? semaphore.tryAcquire() : semaphore.acquire({ waitMs });
  }
  const how = { mode: kind.mode };
  return waitMs === 0 ? client.tryAcquire(key, how) : client.acquire(key, { ...how, waitMs });
}

function toHeld(lock: Lock): Held {
  return {
    token: lock.token,
    remainingMs: () => lock.remainingMs,
    release: async () => {
      try {
        const { lost } = await lock.release();
        return lost ? { kind: 'lost' } : { kind: 'released' };
      } catch (error) {
        if (!(error instanceof LockError)) throw error;
        return error.code === 'Unavailable' ? { kind: 'lost' } : unexpected(error);
      }
    },
  };
}

function unexpected({ code, message }: LockError): Unexpected {
  return { kind: 'unexpected', rule: 'unexpected-answer', detail: `${code}: ${message}` };
}
