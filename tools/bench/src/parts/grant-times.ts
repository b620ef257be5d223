/** Takes and releases one lock in a loop, and measures the gaps between its grants. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { LockClient } from '@windlass/lock-client';
import type { LockmgrNode } from '@windlass/testkit';
import { percentile } from './statistics.ts';

export type GrantTimes = AsyncDisposable & {
  /** Starts the measurement. The first gap starts at the last grant before this call. */
  readonly begin: () => void;
  /** Resolves with the first grant that is requested after this call. */
  readonly next: () => Promise<void>;
  /** Longest time between two grants since `begin`, as a waiting client sees it. */
  readonly longestGapMs: () => number;
  /** Grants since `begin`. */
  readonly count: () => number;
};

/** Long enough to leave the nodes idle, and far shorter than the gaps of a failover. */
const pauseMs = 2;

/** Longer than any successful failover. */
const waitMs = 60_000;

export function watchGrants(client: LockClient): GrantTimes {
  let lastMs = performance.now();
  let longestMs = 0;
  let count = 0;
  const stopped = new AbortController();
  let rounds = 0;
  const waiting = new Set<{ readonly fromRound: number; readonly resolve: () => void }>();

  async function run(): Promise<void> {
    while (!stopped.signal.aborted) {
      rounds += 1;
      const lock = await client.acquire('failover', { waitMs });
      const nowMs = performance.now();
      longestMs = Math.max(longestMs, nowMs - lastMs);
      lastMs = nowMs;
      count += 1;
      for (const waiter of waiting) {
        if (rounds <= waiter.fromRound) continue;
        waiting.delete(waiter);
        waiter.resolve();
      }
      await lock.release();
      await sleep(pauseMs);
    }
  }

  const running = run();
  return {
    begin: () => {
      longestMs = 0;
      count = 0;
    },
    next: () => {
      const reached = new Promise<void>((resolve) => {
        waiting.add({ fromRound: rounds, resolve });
      });
      return Promise.race([reached, running]);
    },
    longestGapMs: () => longestMs,
    count: () => count,
    [Symbol.asyncDispose]: async () => {
      stopped.abort();
      await running;
    },
  };
}

export type Losses = {
  readonly rounds: number;
  /** The nodes that are stopped in a round. They run again after the next grant. */
  readonly leading: () => Promise<readonly LockmgrNode[]>;
  readonly how: 'kill' | 'pause' | 'stop';
  /** Time for the restarted nodes to catch up, and for elections to finish. */
  readonly settleMs: number;
};

/** How long there is no grant after the leading nodes have stopped, in milliseconds. */
export async function measureGaps(
  grants: GrantTimes,
  { settleMs, how, leading, rounds }: Losses,
): Promise<{ readonly p50: number; readonly p99: number; readonly max: number }> {
  const found: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    await grants.next();
    const nodes = await leading();
    grants.begin();
    await Promise.all(nodes.map((node) => node[how]()));
    await grants.next();
    found.push(grants.longestGapMs());
    await Promise.all(nodes.map((node) => (how === 'pause' ? node.resume() : node.start())));
    await sleep(settleMs);
  }
  return { p50: percentile(found, 0.5), p99: percentile(found, 0.99), max: Math.max(...found) };
}
