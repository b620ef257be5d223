/** Describes what a plan means for the records of each shard. Writes nothing. */
import { formatDuration, required } from '@windlass/base';
import { isShardEnd, type LeaseReset, type RewindPlan } from '@windlass/stream-model';
import { forEachConcurrently } from '../concurrency.ts';
import { computeStartPosition } from '../shard/positions.ts';
import type { Tables } from './activity.ts';
import { findSkippedRecords } from './skipped-records.ts';
import type {
  RewindPorts,
  RewindReport,
  RewindRequest,
  RewoundShard,
  SkippedRecords,
} from './types.ts';

type ReportInput = {
  readonly request: RewindRequest;
  readonly tables: Tables;
  readonly plan: RewindPlan;
  /** By the clock of Kinesis, in milliseconds since 1970. */
  readonly nowMs: number;
};

export async function buildReport(ports: RewindPorts, input: ReportInput): Promise<RewindReport> {
  const { generation, position, resets } = input.plan;
  const checks = new Map<LeaseReset, SkippedRecords>();
  await forEachConcurrently(resets, async (reset) => {
    checks.set(reset, await checkShard(ports, input, reset));
  });
  const shards = resets.map(
    (reset): RewoundShard => ({
      shardId: reset.after.leaseKey,
      checkpoint: reset.progress,
      skipped: required(checks.get(reset), 'a check of each shard'),
    }),
  );
  const timestampMs = position.kind === 'at-timestamp' ? position.timestampMs : null;
  return { generation, timestampMs, shards, notices: listNotices(input) };
}

async function checkShard(
  ports: RewindPorts,
  { plan: { position }, tables }: ReportInput,
  { after, before, progress: checkpoint }: LeaseReset,
): Promise<SkippedRecords> {
  if (position.kind === 'trim-horizon' || isShardEnd(checkpoint)) return { kind: 'none' };
  const createdMs = Date.parse(tables.coordinator?.createdAt ?? '');
  const from = computeStartPosition(
    { checkpoint, readUntil: before?.readUntil ?? null },
    {
      // Only the workers know their initial position, so assume the earliest one.
      initial: tables.rewind?.position ?? { kind: 'trim-horizon' },
      beganMs: Number.isNaN(createdMs) ? null : createdMs,
      serviceMs: ports.shards.serviceMs(),
    },
  );
  const targetMs = position.timestampMs;
  return findSkippedRecords(ports, { shardId: after.leaseKey, from, checkpoint, targetMs });
}

function listNotices({ nowMs, plan, request: { retentionMs }, tables }: ReportInput): string[] {
  const notices = plan.expired.map(
    ({ leaseKey }) => `${leaseKey} has expired, and can't be read. The rewind deletes its lease.`,
  );
  if (tables.rewind?.isComplete === false) {
    notices.push('An earlier rewind was interrupted. This one replaces it.');
  }
  if (plan.position.kind === 'trim-horizon') return notices;
  if (retentionMs !== null && plan.position.timestampMs < nowMs - retentionMs) {
    notices.push(
      `The time is before the retention period of ${formatDuration(retentionMs)}, so reading starts at the oldest record.`,
    );
  }
  if (tables.kcl.hasHistory) {
    notices.push('If you start KCL workers, set their initial position to the same time.');
  }
  return notices;
}
