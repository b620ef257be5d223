/**
 * Reads the activity feed once for the whole process. Event streams and `?wait` listen here, so a
 * thousand open streams cost PostgreSQL one query instead of a thousand.
 *
 * Messages from NATS and commits of this process only wake the reader. The changes themselves are
 * always read from PostgreSQL, at least once a second. It doesn't read if there are no listeners.
 */
import { backoffDelayMs, pause, raceDeadline, systemRandom } from '@windlass/base';
import type { ActivityRecord, Journal } from '@windlass/team-store';
import type { Log } from '@windlass/telemetry';

/** Longest delay if a wake-up is lost, which can happen with core NATS. */
const pollMs = 1_000;
/** Shortest time between reads, so that a burst of changes is read in few batches. */
const spacingMs = 10;
/** Records per read. */
const recordsPerReadMax = 500;
const backoffPolicy = { initialMs: 100, maxMs: 5_000 };

/**
 * Called with new records, oldest first. An empty list means that changes may have been missed,
 * because the feed has just started or found a gap. Read the rows again in this case.
 */
type FeedListener = (records: readonly ActivityRecord[]) => void;

export type ActivityFeed = {
  /** Starts listening soon after the call. Call the returned function to stop. */
  readonly listen: (listener: FeedListener) => () => void;
  /**
   * Starts listening at a known position. Resolves once everything that was visible at the time of
   * the call has been read, with the ID of the last record. The listener then gets exactly the
   * records after it. If the signal aborts first, the listener isn't added, and the promise stays
   * pending.
   */
  readonly join: (listener: FeedListener, signal: AbortSignal | null) => Promise<Membership>;
  readonly wake: () => void;
  readonly stop: () => Promise<void>;
};

export type Membership = { readonly position: string; readonly leave: () => void };

type Joiner = {
  readonly listener: FeedListener;
  readonly signal: AbortSignal | null;
  readonly resolve: (membership: Membership) => void;
};

export function createActivityFeed(options: {
  readonly journal: Pick<Journal, 'readActivity'>;
  readonly log: Log;
}): ActivityFeed {
  const { journal, log } = options;
  const listeners = new Set<FeedListener>();
  let joiners: Joiner[] = [];
  /** ID of the last record that was read; null without listeners. */
  let position: string | null = null;
  const stopping = new AbortController();
  let failures = 0;
  const wakeSignal = createWakeSignal();
  const finished = run();

  return {
    listen: (listener) => {
      listeners.add(listener);
      wakeSignal.notify();
      return () => listeners.delete(listener);
    },
    join: (listener, signal) =>
      new Promise((resolve) => {
        joiners.push({ listener, signal, resolve });
        wakeSignal.notify();
      }),
    wake: () => wakeSignal.notify(),
    stop: async () => {
      stopping.abort();
      wakeSignal.notify();
      await finished;
    },
  };

  async function run(): Promise<void> {
    while (!stopping.signal.aborted) {
      joiners = joiners.filter(({ signal }) => signal?.aborted !== true);
      if (listeners.size === 0 && joiners.length === 0) {
        position = null;
        await wakeSignal.wait(null);
        continue;
      }
      try {
        await drain();
        failures = 0;
        await pause(spacingMs, stopping.signal);
        await wakeSignal.wait(pollMs);
      } catch (error) {
        failures += 1;
        if (failures === 1) log.warn('activity_feed_failed', { error });
        await pause(backoffDelayMs(failures, backoffPolicy, systemRandom), stopping.signal);
      }
    }
  }

  /** Reads all new records. Then adds the listeners that called `join` before the first read. */
  async function drain(): Promise<void> {
    const entering = joiners;
    joiners = [];
    try {
      let more = true;
      while (more && !stopping.signal.aborted) {
        const started = position === null;
        const batch = await journal.readActivity({ userId: null }, {}, position, recordsPerReadMax);
        position = batch.lastId;
        if (started || batch.gap) deliver([]);
        if (batch.items.length > 0) deliver(batch.items);
        more = batch.items.length === recordsPerReadMax;
      }
    } catch (error) {
      joiners = [...entering, ...joiners];
      throw error;
    }
    for (const { listener, signal, resolve } of entering) {
      if (signal?.aborted === true) continue;
      listeners.add(listener);
      resolve({ position: position ?? '', leave: () => listeners.delete(listener) });
    }
  }

  function deliver(records: readonly ActivityRecord[]): void {
    for (const listener of listeners) listener(records);
  }
}

/** Wakes a waiting loop. If nothing waits, the next wait returns immediately. */
function createWakeSignal() {
  let woken = Promise.withResolvers<void>();
  return {
    notify: () => woken.resolve(),
    /** Resolves when `notify` is called, or after the timeout; null: no timeout. */
    wait: async (timeoutMs: number | null): Promise<void> => {
      await (timeoutMs === null ? woken.promise : raceDeadline(woken.promise, timeoutMs, () => {}));
      woken = Promise.withResolvers();
    },
  };
}
