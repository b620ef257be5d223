/** Describes what a plan means for the records of each shard. Writes nothing. */
import { formatDuration, required } from '@windlass/base';
import { isShardEnd, type RewindPlan, type ShardProgress } from '@windlass/stream-model';
import { forEachConcurrently } from '../concurrency.ts';
import type { Tables } from './activity.ts';
import { toStartPosition } from './progress.ts';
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
  readonly progress: readonly ShardProgress[];
  /** By the clock of Kinesis, in milliseconds since 1970. */
  readonly nowMs: number;
};

export async function buildReport(ports: RewindPorts, input: ReportInput): Promise<RewindReport> {
  const { generation, position } = input.plan;
  const timestampMs = position.kind === 'at-timestamp' ? position.timestampMs : null;
  const checks = new Map<string, SkippedRecords>();
  await forEachConcurrently(input.progress, async (progress) => {
    checks.set(progress.shardId, await checkShard(ports, progress, timestampMs));
  });
  const shards = input.progress.map(
    ({ checkpoint, shardId }): RewoundShard => ({
      shardId,
      checkpoint,
      skipped: required(checks.get(shardId), 'a check of each shard'),
    }),
  );
  return { generation, timestampMs, shards, notices: listNotices(input) };
}

/** @param targetMs null: the oldest record */
async function checkShard(
  ports: RewindPorts,
  progress: ShardProgress,
  targetMs: number | null,
): Promise<SkippedRecords> {
  const { checkpoint, shardId } = progress;
  if (targetMs === null || isShardEnd(checkpoint)) return { kind: 'none' };
  const from = toStartPosition(progress);
  return findSkippedRecords(ports, { shardId, from, checkpoint, targetMs });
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
