/** Formats the output of `make metadata` and `make monitor`. Pure. */

import { formatCount, formatTable } from '@windlass/base';
import {
  type CoordinatorRow,
  currentOwner,
  isShardEnd,
  type Lease,
  type WorkerRow,
} from '@windlass/stream-model';
import { type ConsumerRow } from '@windlass/tool-stack';
import type { Metadata } from './tables.ts';

/** The attributes as they are in the table, in the order of the design. */
export type MetadataRow = {
  readonly worker_id: string;
  readonly shard_count: number;
  readonly worker_count: number;
  readonly max_leases_per_worker: number;
  readonly updated_at: string;
  readonly updated_by: string;
  readonly leases_held?: number;
  readonly heartbeat?: number;
  readonly state?: string;
};

/** The coordinator first, then the workers by name. */
export function metadataRows({ coordinator, workers }: Metadata): readonly MetadataRow[] {
  const sorted = [...workers].sort((a, b) => (a.workerId < b.workerId ? -1 : 1));
  const first = coordinator === null ? [] : [coordinatorRow(coordinator)];
  return [
    ...first,
    ...sorted.map((worker) => ({
      worker_id: worker.workerId,
      ...counts(worker),
      leases_held: worker.leasesHeld,
      heartbeat: worker.heartbeat,
      state: worker.state,
    })),
  ];
}

function coordinatorRow(row: CoordinatorRow): MetadataRow {
  const { createdAt } = row;
  const created = createdAt === null ? {} : { created_at: createdAt };
  return { worker_id: 'coordinator', ...counts(row), ...created };
}

function counts(row: CoordinatorRow | WorkerRow) {
  return {
    shard_count: row.shardCount,
    worker_count: row.workerCount,
    max_leases_per_worker: row.maxLeasesPerWorker,
    updated_at: row.updatedAt,
    updated_by: row.updatedBy,
  };
}

const columns = [
  'worker_id',
  'shard_count',
  'worker_count',
  'max_leases_per_worker',
  'leases_held',
  'state',
  'updated_at',
  'updated_by',
] as const;

/** @param metrics as readFleetMetrics() returns them */
export function metadataLines(metadata: Metadata, metrics: string): readonly string[] {
  const rows = metadataRows(metadata);
  if (rows.length === 0) return ['No worker has written to the metadata table yet.'];
  const cells = rows.map((row) => columns.map((name) => String(row[name] ?? '-')));
  return [...formatTable([columns, ...cells]), ...describeOverflow(metrics)];
}

/**
 * What the workers report about their limit, as for the alerts. The tables can't show this: they
 * look the same during a handover, and still name a worker that has crashed.
 */
export function parseOverflow(metrics: string) {
  const read = (name: string) => {
    const lines = metrics.matchAll(new RegExp(`^windlass_stream_${name}(?:{.*})? (\\d+)$`, 'gm'));
    return Math.max(0, ...[...lines].map(([, value]) => Number(value)));
  };
  return { unread: read('leases_unread'), workers: read('recommended_replicas') };
}

function describeOverflow(metrics: string): readonly string[] {
  if (metrics.trim() === '') return ['No worker responds, so shards may be unread.'];
  const { unread, workers } = parseOverflow(metrics);
  if (workers === 0) return [];
  const problem =
    unread === 0
      ? 'The workers exceed their lease limit, because LEASE_POLICY is coverage.'
      : `${formatCount(unread, 'shard is', 'shards are')} not being read, because all workers are at their lease limit. Unread records will be lost after the stream's retention period.`;
  return [problem, `The stream needs ${formatCount(workers, 'running worker')}.`];
}

/** Number of unfinished leases by owner. '-' means no owner. Leases at SHARD_END are finished. */
export function leaseCounts(leases: readonly Lease[]): {
  readonly finished: number;
  readonly byOwner: ReadonlyMap<string, number>;
} {
  const open = leases.filter(({ checkpoint }) => !isShardEnd(checkpoint));
  return { finished: leases.length - open.length, byOwner: countOwners(open.map(currentOwner)) };
}

/** Sorted by owner. null is counted as '-'. */
export function countOwners(owners: readonly (string | null)[]): ReadonlyMap<string, number> {
  const groups = Map.groupBy(owners.map((owner) => owner ?? '-').sort(), (owner) => owner);
  return new Map([...groups].map(([owner, { length }]) => [owner, length]));
}

export type FleetSeen = {
  readonly metadata: Metadata;
  readonly leases: readonly Lease[];
  /** Null without Kubernetes. */
  readonly pods: string | null;
  readonly consumers: readonly ConsumerRow[];
  readonly metrics: string;
  readonly lag: ReadonlyMap<string, number>;
};

export function fleetLines(seen: FleetSeen): readonly string[] {
  const { finished, byOwner } = leaseCounts(seen.leases);
  const owners = [...byOwner].map(([owner, count]) => `${owner} ${count}`).join(', ');
  const lags = [...seen.lag.values()].sort((a, b) => a - b);
  const lagMax = lags.at(-1) ?? 0;
  const middle = lags[Math.floor(lags.length / 2)] ?? 0;
  const processes = seen.consumers.map(({ isReady, pid, pod, port, restarts }) => [
    pod,
    String(pid),
    `http://127.0.0.1:${port}`,
    isReady ? 'ready' : 'not ready',
    `${restarts} restarts`,
  ]);
  return [
    ...(seen.pods === null ? [] : ['PODS', ...seen.pods.split('\n').map(indented)]),
    ...(processes.length === 0 ? [] : ['CONSUMERS', ...formatTable(processes).map(indented)]),
    'METADATA',
    ...metadataLines(seen.metadata, seen.metrics).map(indented),
    'LEASES',
    indented(`${owners === '' ? 'none' : owners}; ${finished} finished`),
    'LAG',
    indented(
      `${lags.length} shards: median ${middle.toFixed(1)} s, highest ${lagMax.toFixed(1)} s`,
    ),
  ];
}

function indented(line: string): string {
  return `  ${line}`;
}
