/** Changes the numbers of shards and workers, and waits until the whole fleet uses them. */
import type { Result } from '@windlass/base';
import type { KinesisFailure } from '@windlass/kinesis';
import { reshardTo } from '@windlass/kinesis/testing';
import { maxLeasesPerWorker } from '@windlass/stream-model';
import { readReplicas, writeReplicas } from '@windlass/tool-stack';
import { kubectl } from '../pods/kubectl.ts';
import { pollUntilOk } from './poll.ts';
import { type FleetConnections, readFleetMetrics } from './read-fleet.ts';
import { leaseCounts, parseOverflow } from './render.ts';
import type { StreamsSettings } from './settings.ts';
import type { Metadata } from './tables.ts';

export type Fleet = FleetConnections & { readonly settings: StreamsSettings };

/** The four scenarios of docs/streams/scale.md. Each one starts with 30 shards and 3 workers. */
export const scenarios = [
  { shards: 30, workers: 3, expected: 10 },
  { shards: 60, workers: 3, expected: 20 },
  { shards: 30, workers: 5, expected: 6 },
  { shards: 300, workers: 3, expected: 80 },
] as const;

/**
 * What `make test-shards` or `make test-workers` aims for. Like the scenarios, it resets the other
 * count to its initial value. The shards of a real stream stay: they cost money, and its producers
 * need them. Pure.
 *
 * @returns null for a number that stays unchanged
 */
export function computeTarget(
  { isStandIn, initialReplicas, initialShards }: StreamsSettings,
  desired: { readonly shards: number } | { readonly workers: number },
): { readonly shards: number | null; readonly workers: number } {
  if ('shards' in desired) return { shards: desired.shards, workers: initialReplicas };
  return { shards: isStandIn ? initialShards : null, workers: desired.workers };
}

export function toWaitOptions(deadlineMs: number) {
  return { deadlineMs, signal: AbortSignal.timeout(deadlineMs) };
}

/**
 * Repeats a call while it times out. After hundreds of shards have changed, the stand-in
 * can be overloaded for a minute, which is longer than the call's own retries.
 */
export async function retryTimeouts<Value>(
  deadlineMs: number,
  call: (options: ReturnType<typeof toWaitOptions>) => Promise<Result<Value, KinesisFailure>>,
): Promise<Result<Value, KinesisFailure>> {
  const options = toWaitOptions(deadlineMs);
  for (;;) {
    const result = await call(options);
    const isTimeout = !result.ok && result.error.isTimeout === true;
    if (!isTimeout || options.signal.aborted) return result;
  }
}

export async function scaleShards({ settings, stream }: Fleet, count: number): Promise<void> {
  const changed = await retryTimeouts(settings.settleMs, (options) =>
    reshardTo(stream, count, options),
  );
  if (!changed.ok) throw new Error(`resharding to ${count}: ${changed.error.message}`);
}

/** With Kubernetes, runs `kubectl scale`, as a user would. */
export async function scaleWorkers({ settings }: Fleet, count: number): Promise<void> {
  const { namespace, replicasFile, statefulSetName } = settings;
  if (replicasFile !== null) {
    writeReplicas(replicasFile, count);
    return;
  }
  const set = `statefulset/${statefulSetName}`;
  await kubectl('scale', set, '-n', namespace, `--replicas=${count}`);
}

export async function readWorkerCount({ settings }: Fleet): Promise<number> {
  const { namespace, replicasFile, statefulSetName } = settings;
  if (replicasFile !== null) return readReplicas(replicasFile);
  const replicas = 'jsonpath={.spec.replicas}';
  const set = `statefulset/${statefulSetName}`;
  return Number(await kubectl('get', set, '-n', namespace, '-o', replicas));
}

export async function readShardCount({ settings, stream }: Fleet): Promise<number> {
  const summary = await retryTimeouts(settings.settleMs, stream.directory.whenActive);
  if (!summary.ok) throw new Error(`${settings.streamName}: ${summary.error.message}`);
  return summary.value.openShardCount;
}

export type Settled = {
  readonly max: number;
  /** Time until the coordinator and every worker had the new maximum. */
  readonly agreedMs: number;
  /** Time until the workers had all the leases that they may take, with at most one lease more or less for each. */
  readonly balancedMs: number;
};

/**
 * Waits until the coordinator and all workers use the maximum for these counts.
 * @throws Error with the last state, if it takes longer than SETTLE_MS
 */
export function untilAgreed(fleet: Fleet, shards: number, workers: number): Promise<number> {
  return pollUntilOk(fleet.settings.settleMs, async () =>
    describeMismatch(await fleet.metadata(), shards, workers),
  );
}

/**
 * A full worker doesn't give up a lease for a closed shard. If one is among the unread shards, its
 * children get no leases, so the number of leases stays below that of the shards.
 */
const leasesFinalAfterMs = 30_000;

/** Also waits until the workers share the leases evenly. */
export async function untilSettled(
  fleet: Fleet,
  shards: number,
  workers: number,
): Promise<Settled> {
  const { settleMs } = fleet.settings;
  const startedMs = performance.now();
  const max = maxLeasesPerWorker(shards, workers);
  const agreed = await untilAgreed(fleet, shards, workers);
  // With LEASE_POLICY=coverage, none stay unread. Only the workers know their policy.
  const excess = Math.max(0, shards - max * workers);
  let unread = 0;
  let last = { total: 0, sinceMs: startedMs };
  const imbalance = async () => {
    const { byOwner } = leaseCounts(await fleet.leases());
    if (excess > 0) ({ unread } = parseOverflow(await readFleetMetrics(fleet.settings)));
    const counts = [...byOwner.values()];
    const isEven = !byOwner.has('-') && byOwner.size === workers && isBalanced(counts, shards);
    // An unread lease may still name a worker that has crashed, so only the total counts here.
    const total = counts.reduce((sum, count) => sum + count, 0);
    if (total !== last.total) last = { total, sinceMs: performance.now() };
    const isFinal = total === shards || performance.now() - last.sinceMs > leasesFinalAfterMs;
    const isFull = isFinal && total - unread === max * workers;
    if (unread === 0 ? isEven : isFull) return null;
    return `leases ${JSON.stringify(Object.fromEntries(byOwner))} of ${shards}`;
  };
  const balanced = await pollUntilOk(settleMs, imbalance, startedMs);
  // The workers' rows show this after the next heartbeat.
  const outdatedRows = async () => {
    const { workers: rows } = await fleet.metadata();
    const held = rows.filter(({ state }) => state === 'live').map(({ leasesHeld }) => leasesHeld);
    if (isBalanced(held, last.total - unread)) return null;
    return `the rows show ${held.join(', ')} leases of ${shards}`;
  };
  await pollUntilOk(settleMs, outdatedRows, startedMs);
  return { max, agreedMs: agreed, balancedMs: balanced };
}

/** True if these numbers of leases cover all shards, and differ by one at most. Pure. */
export function isBalanced(held: readonly number[], shards: number): boolean {
  const total = held.reduce((sum, count) => sum + count, 0);
  return total === shards && Math.max(...held) - Math.min(...held) <= 1;
}

/** What isn't as expected yet, or null. Pure. */
export function describeMismatch(
  { coordinator: seen, workers }: Metadata,
  shardCount: number,
  workerCount: number,
): string | null {
  const max = maxLeasesPerWorker(shardCount, workerCount);
  if (seen === null) return 'there is no coordinator row';
  if (
    seen.shardCount !== shardCount ||
    seen.workerCount !== workerCount ||
    seen.maxLeasesPerWorker !== max
  ) {
    return `the coordinator has ${seen.shardCount}/${seen.workerCount}: ${seen.maxLeasesPerWorker}`;
  }
  const live = workers.filter(({ state }) => state === 'live');
  if (live.length !== workerCount) return `${live.length} of ${workerCount} workers are live`;
  const other = live.find((each) => each.maxLeasesPerWorker !== max);
  return other === undefined ? null : `${other.workerId} has ${other.maxLeasesPerWorker}`;
}
