/** Clients that use locks all the time, and fail if one of their operations fails. */
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '@windlass/testkit';
import { createLockClient, type LockClientOptions } from '../index.ts';

/** A change of the leader takes up to 25 s on a busy machine, and there can be several. */
const deadlineMs = 75_000;
const usersMax = 8;
/**
 * Pause after each operation. Without it, the clients would slow down nodes that are starting. With
 * it, there is still an operation every few milliseconds.
 */
const pauseMs = 50;

export type LockUsers = {
  /** Resolves when each of them has completed another operation. Rejects if one has failed. */
  readonly waitForProgress: () => Promise<void>;
  /** Stops them. Rejects if one has failed. */
  readonly stop: () => Promise<void>;
};

export function useLocks(
  options: Pick<LockClientOptions, 'addresses' | 'tls' | 'token'>,
): LockUsers {
  const over = new AbortController();
  const operations = Array.from({ length: usersMax }, () => 0);
  const done = (index: number) => {
    operations[index] = (operations[index] ?? 0) + 1;
  };
  const working = Promise.all(
    operations.map((_none, index) => useOne(options, index, over.signal, () => done(index))),
  );
  // waitForProgress() and stop() report the error.
  working.catch(() => undefined);
  return {
    waitForProgress: async () => {
      const before = [...operations];
      const moved = eventually(
        () => operations.every((count, index) => count > (before[index] ?? 0)),
        { deadlineMs: deadlineMs },
      );
      await Promise.race([moved, working]);
    },
    stop: async () => {
      over.abort();
      await working;
    },
  };
}

/** Rejects if an operation fails or a lock is lost. */
async function useOne(
  options: LockClientOptions,
  index: number,
  signal: AbortSignal,
  done: () => void,
): Promise<void> {
  await using client = createLockClient({ callDeadlineMs: deadlineMs, ...options });
  for (let round = 0; !signal.aborted; round += 1) {
    // Alternates between a lock that only this client uses, and one that two clients use.
    const key = round % 2 === 0 ? `test/own-${index}` : `test/pair-${index >> 1}`;
    const lock = await client.acquire(key, { waitMs: deadlineMs });
    const { lost } = await lock.release();
    if (lost) throw new Error(`${key}: the lock was lost`);
    done();
    await sleep(pauseMs);
    if (round % 10 === 0) await client.get(key);
  }
}
