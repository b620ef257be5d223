/**
 * Keeps work that hangs, for example in an admission webhook, from taking all handlers. Slow work
 * is grouped, and these groups share half of the handlers. The rest is postponed.
 *
 * Objects whose last attempt was slow form one group. The remaining objects of each affected
 * share form another. So a healthy object doesn't compete with the retries of its neighbours.
 */
import { type Clock, systemRandom } from '@windlass/base';
import type { Turn } from '@windlass/nats';

/** An attempt usually takes milliseconds. */
export const slowAfterMs = 2_000;
/** Longer than the delay between two attempts. The next one may run on another worker. */
const rememberMs = 300_000;
/** Random up to this time, so that postponed objects don't all return together. */
const postponeMsMax = 5_000;
/** The group of objects whose last attempt was slow. It can't collide with a share's name. */
const retries = '(retries)';

type BulkheadOptions = {
  readonly concurrency: number;
  /** Records that the object's work is due after this delay. The sweeper then wakes it. */
  readonly postpone: (name: string, delayMs: number) => Promise<void>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
};

/** @param handle must call `attempting` before each attempt that calls the cluster */
type Bulkhead = (work: Turn, handle: (attempting: () => void) => Promise<void>) => Promise<void>;

/** `attemptSinceMs` is null until the handler calls the cluster. */
type Running = { readonly group: string; attemptSinceMs: number | null };

export function createBulkhead(options: BulkheadOptions): Bulkhead {
  const { concurrency, postpone } = options;
  const { monotonicMs } = options.clock;
  const running = new Set<Running>();
  /** When the last attempt finished, if it was slow. Oldest first. */
  const slowObjects = new Map<string, number>();
  const slowShares = new Map<string, number>();

  const isSlow = ({ attemptSinceMs }: Running) =>
    attemptSinceMs !== null && monotonicMs() - attemptSinceMs >= slowAfterMs;

  function findSlowGroups(): ReadonlySet<string> {
    for (const remembered of [slowObjects, slowShares]) {
      for (const [key, finishedMs] of remembered) {
        if (monotonicMs() - finishedMs < rememberMs) break;
        remembered.delete(key);
      }
    }
    const groups = new Set<string>(slowShares.keys());
    if (slowObjects.size > 0) groups.add(retries);
    for (const work of running) if (isSlow(work)) groups.add(work.group);
    return groups;
  }

  function isFull(group: string, slowGroups: ReadonlySet<string>): boolean {
    if (!slowGroups.has(group)) return false;
    const groups = [...running].map((work) => work.group).filter((each) => slowGroups.has(each));
    const groupMax = concurrency / 2 / new Set([group, ...groups]).size;
    return groups.filter((each) => each === group).length >= groupMax;
  }

  function remember(name: string, share: string, work: Running): void {
    if (work.attemptSinceMs === null) return;
    slowObjects.delete(name);
    slowShares.delete(share);
    if (!isSlow(work)) return;
    slowObjects.set(name, monotonicMs());
    slowShares.set(share, monotonicMs());
  }

  return async ({ key: name, share }, handle) => {
    const slowGroups = findSlowGroups();
    const work: Running = { group: slowObjects.has(name) ? retries : share, attemptSinceMs: null };
    if (isFull(work.group, slowGroups)) {
      await postpone(name, Math.round(postponeMsMax * systemRandom.next()));
      return;
    }
    running.add(work);
    try {
      await handle(() => {
        work.attemptSinceMs = monotonicMs();
      });
    } finally {
      running.delete(work);
      remember(name, share, work);
    }
  };
}
