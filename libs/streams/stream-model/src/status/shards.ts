/** Which worker holds which shard of an application, and how far behind each shard is. */
import { formatAge } from '@windlass/base';
import { capitalize } from '@windlass/diagnosis';
import { type Application, isAlive, stuckSeconds, type Worker } from './application.ts';
import type { ShardStatus } from './types.ts';

/** From docs/runbooks/stream-lag-grows.md, like the other thresholds. */
export const lagSecondsMax = 60;
/** The time between `lagBeforeSeconds` and `lagSeconds`. */
const historySeconds = 300;
/** Smaller changes of the lag are noise. */
const trendSecondsMin = 10;

export type Shard = {
  readonly id: string;
  readonly worker: Worker;
  readonly lagSeconds: number;
  readonly lagBeforeSeconds: number | null;
  readonly sinceSuccessSeconds: number;
  /** Until its oldest unread record expires, if no more are read. Null: unknown retention. */
  readonly lostInSeconds: number | null;
  readonly error: string;
};

export type Shards = {
  /** Sorted by ID. No shard is here twice, or also in `unread`. */
  readonly held: readonly Shard[];
  /** Sorted by ID. */
  readonly unread: readonly { readonly id: string; readonly sinceMs: number }[];
};

export function listShards(application: Application, nowMs: number): Shards {
  const { fleet, unreadSinceMs, workers } = application;
  const reports = workers
    .flatMap((worker) => worker.shards.map((status) => ({ worker, status })))
    .filter(({ status, worker }) => isAlive(worker) || !unreadSinceMs.has(status.shardId))
    .sort((left, right) => getAcquiredAtMs(left) - getAcquiredAtMs(right));
  // During a handover, two workers report the shard. The later report replaces the earlier one.
  const byId = new Map(reports.map((report) => [report.status.shardId, report]));
  const retentionSeconds = fleet?.retentionSeconds ?? 0;
  const held = [...byId.values()].map(({ status, worker }): Shard => {
    const silentSeconds = isAlive(worker) ? 0 : Math.floor((nowMs - worker.lastSeenMs) / 1_000);
    const lagSeconds = status.lagSeconds + silentSeconds;
    return {
      id: status.shardId,
      worker,
      lagSeconds,
      lagBeforeSeconds: isAlive(worker) ? (status.lagBeforeSeconds ?? null) : null,
      sinceSuccessSeconds: status.sinceSuccessSeconds + silentSeconds,
      lostInSeconds: retentionSeconds === 0 ? null : Math.max(0, retentionSeconds - lagSeconds),
      error: status.error,
    };
  });
  const unread = [...unreadSinceMs]
    .filter(([id]) => !byId.has(id))
    .map(([id, sinceMs]) => ({ id, sinceMs }));
  return { held: held.sort(compareIds), unread: unread.sort(compareIds) };
}

export function isStuck({ sinceSuccessSeconds }: Shard): boolean {
  return sinceSuccessSeconds > stuckSeconds;
}

/**
 * Whether it is too far behind now, and already was 5 minutes ago. A shard loses its history when
 * it moves. Lag grows by at most one second per second, which gives a lower bound in that case.
 */
export function isPersistentlyBehind({ lagBeforeSeconds, lagSeconds }: Shard): boolean {
  const beforeSeconds = lagBeforeSeconds ?? lagSeconds - historySeconds;
  return Math.min(lagSeconds, beforeSeconds) > lagSecondsMax;
}

/** The shards that are more than a minute behind, worst first. */
export function listLaggingShards({ held }: Shards): readonly Shard[] {
  return held
    .filter(({ lagSeconds }) => lagSeconds > lagSecondsMax)
    .sort((left, right) => right.lagSeconds - left.lagSeconds);
}

/** Such as `shard 17`. */
export function formatShardName(id: string): string {
  return id.replace(/^shardId-0*(?=\d)/, 'shard ');
}

/** Such as `Shard 17 is 41 min behind and stuck. Unread records will be lost in 23 h.` */
export function describeLag(shard: Shard): string {
  const { id, lagBeforeSeconds, lagSeconds, lostInSeconds } = shard;
  const behind = `${capitalize(formatShardName(id))} is ${formatAge(1_000 * lagSeconds)} behind`;
  const loss = lostInSeconds === null ? '' : `. ${describeLoss(lostInSeconds)}.`;
  if (isStuck(shard)) return `${behind} and stuck${loss}`;
  const growthSeconds = lagSeconds - (lagBeforeSeconds ?? lagSeconds);
  if (growthSeconds >= trendSecondsMin) return `${behind}, and its lag is growing${loss}`;
  return growthSeconds <= -trendSecondsMin ? `${behind}, but catching up` : behind;
}

export function describeLoss(lostInSeconds: number): string {
  if (lostInSeconds <= 0) return 'Unread records are being lost';
  // This is an estimate, so minutes only matter near the end.
  const seconds = lostInSeconds < 7_200 ? lostInSeconds : lostInSeconds - (lostInSeconds % 3_600);
  return `Unread records will be lost in ${formatAge(1_000 * seconds)}`;
}

function getAcquiredAtMs({ status, worker }: { status: ShardStatus; worker: Worker }): number {
  return worker.lastSeenMs - 1_000 * status.heldSeconds;
}

function compareIds(left: { readonly id: string }, right: { readonly id: string }): number {
  return left.id < right.id ? -1 : 1;
}
