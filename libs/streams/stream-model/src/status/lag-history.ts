/** The highest lag of an application during the last hour. Longer history belongs in Grafana. */
import { formatAge } from '@windlass/base';
import { type Application, isAlive } from './application.ts';
import { listShards } from './shards.ts';

const stepMs = 30_000;
/** One hour. */
const stepsMax = 120;

/** Seconds of lag, by the number of the step on the monotonic clock. Steps can be missing. */
export type LagHistory = ReadonlyMap<number, number>;

export function recordLag(
  history: LagHistory,
  application: Application,
  nowMs: number,
): LagHistory {
  const now = Math.floor(nowMs / stepMs);
  const recent = new Map([...history].filter(([step]) => step > now - stepsMax));
  if (!application.workers.some(isAlive)) return recent;
  const { held, unread } = listShards(application, nowMs);
  // A shard that nobody reads falls behind too, although nobody reports it.
  const highest = [
    ...held.map(({ lagSeconds }) => lagSeconds),
    ...unread.map(({ sinceMs }) => Math.floor((nowMs - sinceMs) / 1_000)),
  ].reduce((left, right) => Math.max(left, right), recent.get(now) ?? -1);
  return highest < 0 ? recent : recent.set(now, highest);
}

type ShownLagHistory = {
  readonly startsAt: string;
  readonly stepSeconds: number;
  /** One for each step, oldest first. Null if the step has no sample. */
  readonly lagSeconds: (number | null)[];
  readonly summary: string;
};

export function presentLagHistory(
  history: LagHistory,
  nowMs: number,
  formatTime: (monotonicMs: number) => string,
): ShownLagHistory {
  const now = Math.floor(nowMs / stepMs);
  const first = now - stepsMax + 1;
  const lagSeconds = Array.from({ length: stepsMax }, (_, at) => history.get(first + at) ?? null);
  // The current step may have no sample yet.
  const latest = history.get(now) ?? history.get(now - 1);
  const known = lagSeconds.filter((seconds) => seconds !== null);
  const current = latest === undefined ? 'unknown' : formatAge(1_000 * latest);
  return {
    startsAt: formatTime(first * stepMs),
    stepSeconds: stepMs / 1_000,
    lagSeconds,
    summary:
      known.length === 0
        ? 'No data'
        : `Latest: ${current}, peak: ${formatAge(1_000 * Math.max(...known))}`,
  };
}
