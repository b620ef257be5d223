/**
 * Workers that join, are killed and are stopped, under load: when the leases have new owners, and
 * how long shards deliver no records.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { LeaseConsumer } from '@windlass/testkit/streams';
import type { Row } from '../parts/report.ts';
import { type BenchFleet, isBalanced, type Shares, startFleet, workersCount } from './fleet.ts';
import { findLongestGaps } from './gaps.ts';
import type { LeaseOptions } from './lease-options.ts';
import type { LeaseStack } from './stack.ts';
import { payloadBytes } from './steady.ts';

/** Load before and after a change, so that each gap has a start and an end. */
const settleMs = 4_000;

/** Average number of records per shard before the change, for the same reason. */
const warmRecords = 40;

const names = Array.from({ length: workersCount }, (_, index) => `worker-${index}`);

type Change = {
  readonly what: string;
  /** Wall clock time of the signal or the start. */
  readonly fromMs: number;
  /** Wall clock time when the lease table first showed the right owners for all leases. */
  readonly ownedMs: number;
} & Moved;

type Moved = {
  /** Shards with a new owner. */
  readonly moved: ReadonlySet<string>;
  /** The other shards. If they have gaps, the leases aren't the reason. */
  readonly stayed: ReadonlySet<string>;
};

/** From one worker to three. */
export async function measureBalance(
  stack: LeaseStack,
  shards: number,
  options: LeaseOptions,
): Promise<readonly Row[]> {
  return underLoad(stack, shards, options, names.slice(0, 1), async (fleet) => {
    const before = await fleet.owners();
    const fromMs = Date.now();
    await Promise.all(names.slice(1).map((name) => fleet.start(name)));
    const liveMs = await fleet.untilLive(names.length);
    const ownedMs = await fleet.until('balanced', (all) => isBalanced(all, names, shards));
    const shares = diffOwners(before, await fleet.owners());
    await sleep(settleMs);
    return [
      { what: '1 → 3 workers, from the start of two processes', fromMs, ownedMs, ...shares },
      { what: '1 → 3 workers, from their first heartbeats', fromMs: liveMs, ownedMs, ...shares },
    ];
  });
}

/** Kills the last worker by name, and then the first one, which cleans up for all. */
export async function measureKill(
  stack: LeaseStack,
  shards: number,
  options: LeaseOptions,
): Promise<readonly Row[]> {
  return underLoad(stack, shards, options, names, async (fleet, workers) => {
    const changes: Change[] = [];
    for (const [victim, what] of [
      [names.length - 1, 'SIGKILL of a worker'],
      [0, 'SIGKILL of the worker that cleans up'],
    ] as const) {
      changes.push(await removeWorker(fleet, workers, victim, 'kill', what));
      const back = await fleet.start(names[victim] ?? '');
      workers.splice(victim, 1, back);
      await fleet.until('balanced again', (all) => isBalanced(all, names, shards));
      await sleep(settleMs);
    }
    return changes;
  });
}

export async function measureTerm(
  stack: LeaseStack,
  shards: number,
  options: LeaseOptions,
): Promise<readonly Row[]> {
  return underLoad(stack, shards, options, names, async (fleet, workers) => [
    await removeWorker(fleet, workers, 1, 'stop', 'SIGTERM of a worker'),
  ]);
}

async function removeWorker(
  fleet: BenchFleet,
  workers: readonly LeaseConsumer[],
  victim: number,
  how: 'kill' | 'stop',
  what: string,
): Promise<Change> {
  const left = names.filter((_, index) => index !== victim);
  const before = await fleet.owners();
  const shards = [...before.values()].flat().length;
  const fromMs = Date.now();
  void workers[victim]?.[how]();
  const ownedMs = await fleet.until('taken over', (all) => isBalanced(all, left, shards));
  const shares = diffOwners(before, await fleet.owners());
  await sleep(settleMs);
  return { what, fromMs, ownedMs, ...shares };
}

/** Starts the workers and the load, makes the changes, and then checks what was stored. */
async function underLoad(
  stack: LeaseStack,
  shards: number,
  { ratePerSecond }: LeaseOptions,
  first: readonly string[],
  make: (fleet: BenchFleet, workers: LeaseConsumer[]) => Promise<readonly Change[]>,
): Promise<readonly Row[]> {
  await using fleet = await startFleet(stack, shards);
  const workers = await Promise.all(first.map((name) => fleet.start(name)));
  await fleet.until('balanced', (all) => isBalanced(all, first, shards));
  const producer = fleet.produce({ ratePerSecond, payloadBytes });
  await fleet.untilCount(shards * warmRecords);
  await sleep(settleMs);
  const changes = await make(fleet, workers);
  const records = await producer.stop();
  const stored = await fleet.expectStored(records);
  return changes.map(({ fromMs, moved, ownedMs, stayed, what }) => {
    const window = { fromMs, toMs: ownedMs };
    const gaps = [...findLongestGaps(stored, moved, window).values()];
    if (gaps.length === 0) throw new Error(`${what}: none of the moved shards had records`);
    const others = [...findLongestGaps(stored, stayed, window).values()].map(({ ms }) => ms);
    return {
      what,
      shards,
      moved: moved.size,
      'with records': gaps.length,
      'owned s': (ownedMs - fromMs) / 1_000,
      'delivering s': (Math.max(...gaps.map(({ endMs }) => endMs)) - fromMs) / 1_000,
      'moved: gap s': Math.max(...gaps.map(({ ms }) => ms)) / 1_000,
      'others: gap s': Math.max(0, ...others) / 1_000,
      records,
    };
  });
}

function diffOwners(before: Shares, after: Shares): Moved {
  const ownerBefore = new Map([...before].flatMap(([owner, all]) => all.map((id) => [id, owner])));
  const moved = new Set<string>();
  const stayed = new Set<string>();
  for (const [owner, all] of after) {
    for (const shardId of all) (ownerBefore.get(shardId) === owner ? stayed : moved).add(shardId);
  }
  if (moved.size === 0) throw new Error('no lease has moved');
  return { moved, stayed };
}
