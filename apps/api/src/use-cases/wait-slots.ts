/**
 * What `?wait` needs for both jobs: a limit on the calls that wait at the same time, and a loop that
 * checks again after each change. The jobs decide what is waited for.
 */
import { pause } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import { createSlots } from '../http/slots.ts';

/** The state is checked at least this often, because the feed may have missed something. */
const pollMs = 1_000;
/** Pause between checks, so that a busy rollout doesn't cause one query per pod. */
const spacingMs = 10;

export type WaitSlots = {
  /**
   * Reserves a place for waiting. Call this before anything is queued, so that a request that can't
   * wait is refused without side effects.
   *
   * @throws WindlassError `rate-limited` if all places are taken, or too many by this user
   */
  readonly reserve: (userId: string) => WaitSlot;
};

export type WaitSlot = {
  /** Waits, then releases the place. */
  readonly wait: (options: WaitOptions) => Promise<WaitResult>;
  /** Releases the place without waiting. Can be called more than once. */
  readonly release: () => void;
};

type WaitOptions = {
  /** Name of the deployment or database. */
  readonly identifier: string;
  /** Called at once, and again after each of its changes, until it returns true. */
  readonly isDone: () => Promise<boolean>;
  /** From the query. It is cut to `timeoutMaxMs`. */
  readonly timeoutSeconds: number;
  /** Of the caller's credentials. The wait then ends like a timeout, and the next one needs new credentials. */
  readonly expiresAtMs: number | null;
  /** Aborts when the client disconnects. */
  readonly signal: AbortSignal;
};

/** `interrupted`: the client has disconnected, or the process stops. */
type WaitResult = 'done' | 'timeout' | 'interrupted';

/** The part of the activity feed that waits need. An empty list: changes may have been missed. */
type Feed = {
  readonly listen: (
    listener: (changes: readonly { readonly identifier: string }[]) => void,
  ) => () => void;
};

export function createWaitSlots(options: {
  readonly feed: Feed;
  readonly waitsMax: number;
  readonly timeoutMaxMs: number;
  /** Aborts when the process stops. Waits then end, and the responses are sent. */
  readonly stopping: AbortSignal;
  readonly monotonicMs: () => number;
  readonly nowMs: () => number;
}): WaitSlots {
  const { feed, monotonicMs } = options;
  /** A single user can't take all places. */
  const slots = createSlots({
    max: options.waitsMax,
    perUserMax: Math.ceil(options.waitsMax / 4),
  });

  return { reserve };

  function reserve(userId: string): WaitSlot {
    const slot = slots.take(userId);
    if (!slot.ok) {
      throw new WindlassError('rate-limited', 'Too many requests are already waiting.', {
        retryAfterMs: 1_000,
      });
    }
    const release = slot.value;
    return { release, wait: (waitOptions) => wait(waitOptions).finally(release) };
  }

  async function wait({
    identifier,
    isDone,
    timeoutSeconds,
    expiresAtMs,
    signal,
  }: WaitOptions): Promise<WaitResult> {
    const validMs = (expiresAtMs ?? Number.POSITIVE_INFINITY) - options.nowMs();
    const deadlineAtMs =
      monotonicMs() + Math.min(timeoutSeconds * 1_000, options.timeoutMaxMs, validMs);
    const changes = watchChanges(feed, identifier, [signal, options.stopping]);
    try {
      while (!(await isDone())) {
        const leftMs = deadlineAtMs - monotonicMs();
        if (changes.isAborted()) return 'interrupted';
        if (leftMs <= 0) return 'timeout';
        await changes.next(Math.min(leftMs, pollMs));
      }
      return 'done';
    } finally {
      changes.close();
    }
  }
}

/** Waits for changes of one deployment or database. Aborting any of the signals ends the wait. */
function watchChanges(feed: Feed, identifier: string, signals: readonly AbortSignal[]) {
  let hasChanged = false;
  let wakeUp: (() => void) | null = null;
  const wake = () => {
    hasChanged = true;
    wakeUp?.();
  };
  const leave = feed.listen((records) => {
    const concerns = records.some((record) => record.identifier === identifier);
    if (records.length === 0 || concerns) wake();
  });
  for (const signal of signals) signal.addEventListener('abort', wake);
  return {
    isAborted: () => signals.some((signal) => signal.aborted),
    next: async (timeoutMs: number): Promise<void> => {
      if (!hasChanged) {
        await new Promise<void>((resolve) => {
          const timer = setTimeout(resolve, timeoutMs);
          wakeUp = () => {
            clearTimeout(timer);
            resolve();
          };
        });
        wakeUp = null;
      }
      hasChanged = false;
      await pause(spacingMs);
    },
    close: () => {
      leave();
      for (const signal of signals) signal.removeEventListener('abort', wake);
    },
  };
}
