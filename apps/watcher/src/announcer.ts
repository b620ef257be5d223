/**
 * Turns changes into messages. The first change of a Deployment is published after a short delay,
 * and changes within the following window are coalesced. During a NATS outage, the names wait here.
 * There is one entry per Deployment, so the memory is limited by the size of the cluster.
 *
 *     change → publish after delay → open window ─→ changed meanwhile? publish, reopen window
 *                                                  └ no: forget
 */
import { type BackoffPolicy, backoffDelayMs, type Random } from '@windlass/base';

export type Change = {
  readonly namespace: string;
  readonly name: string;
  readonly resourceVersion: string;
  /** When the change was seen: wall clock, in milliseconds since 1970. */
  readonly seenAtMs: number;
  /** The worker never writes the status, so there is no reason for `leadMs`. */
  readonly isStatusOnly?: boolean;
};

export type AnnouncerOptions = {
  /** Publishes one name, and waits for the stream's acknowledgement. Retried if it rejects. */
  readonly publish: (change: Change) => Promise<void>;
  /**
   * Delay from a change to its message. Most changes are writes of the worker. After this delay,
   * their rows are up to date, and the worker doesn't need to read the object.
   */
  readonly leadMs: number;
  /** Changes of one Deployment within this time are coalesced into one message. */
  readonly coalesceMs: number;
  /** Messages in flight. NATS could handle far more, but the worker couldn't. */
  readonly inFlightMax: number;
  readonly backoff: BackoffPolicy;
  readonly random: Pick<Random, 'next'>;
  readonly onFailure: (change: Change, failures: number, error: unknown) => void;
};

export type Announcer = {
  readonly announce: (change: Change) => void;
  /** Names that are not published yet. */
  readonly waiting: () => number;
  /** Resolves when everything is published, or at the deadline. Nothing is published after that. */
  readonly stop: (deadlineMs: number) => Promise<void>;
};

/** unpublished: the newest change without a message; null: none since the window started. */
type Entry = { unpublished: Change | null; failures: number };

export function createAnnouncer(options: AnnouncerOptions): Announcer {
  const entries = new Map<string, Entry>();
  const timers = new Set<NodeJS.Timeout>();
  const ready: string[] = [];
  const group: string[] = [];
  let inFlight = 0;
  let waiting = 0;
  let stopped = false;
  let drained = Promise.withResolvers<void>();

  const setUnpublished = (entry: Entry, change: Change | null): void => {
    waiting += Number(change !== null) - Number(entry.unpublished !== null);
    entry.unpublished = change;
  };
  const later = (delayMs: number, run: () => void): void => {
    const timer = setTimeout(() => {
      timers.delete(timer);
      run();
    }, delayMs);
    timers.add(timer);
  };
  const enqueue = (key: string): void => {
    ready.push(key);
    pump();
  };
  /** Changes within the first third of the delay share it, and so one write to NATS. */
  const enqueueAfterLead = (key: string): void => {
    if (group.push(key) > 1) return;
    const collectMs = Math.floor(options.leadMs / 3);
    later(collectMs, () => {
      const keys = group.splice(0);
      later(options.leadMs - collectMs, () => keys.forEach(enqueue));
    });
  };
  const pump = (): void => {
    while (inFlight < options.inFlightMax) {
      const key = stopped ? undefined : ready.shift();
      if (key === undefined) break;
      void publishOne(key);
    }
  };
  const publishOne = async (key: string): Promise<void> => {
    const entry = entries.get(key);
    const change = entry?.unpublished ?? null;
    if (entry === undefined || change === null) return;
    setUnpublished(entry, null);
    inFlight += 1;
    try {
      await options.publish(change);
      entry.failures = 0;
      later(options.coalesceMs, () => endWindow(key));
    } catch (error) {
      entry.failures += 1;
      // A newer change replaces this one.
      setUnpublished(entry, entry.unpublished ?? change);
      options.onFailure(change, entry.failures, error);
      later(backoffDelayMs(entry.failures, options.backoff, options.random), () => enqueue(key));
    } finally {
      inFlight -= 1;
      if (waiting === 0 && inFlight === 0) drained.resolve();
      pump();
    }
  };
  const endWindow = (key: string): void => {
    if (entries.get(key)?.unpublished === null) entries.delete(key);
    else enqueue(key);
  };
  return {
    announce: (change) => {
      if (stopped) return;
      const key = `${change.namespace}/${change.name}`;
      const known = entries.get(key);
      const entry = known ?? { unpublished: null, failures: 0 };
      setUnpublished(entry, change);
      if (known !== undefined) return;
      entries.set(key, entry);
      if (change.isStatusOnly) later(0, () => enqueue(key));
      else enqueueAfterLead(key);
    },
    waiting: () => waiting,
    stop: async (deadlineMs) => {
      if (waiting > 0 || inFlight > 0) {
        drained = Promise.withResolvers<void>();
        later(deadlineMs, () => drained.resolve());
        await drained.promise;
      }
      stopped = true;
      for (const timer of timers) clearTimeout(timer);
      timers.clear();
    },
  };
}
