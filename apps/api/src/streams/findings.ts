/** What is wrong with an application, by the thresholds of docs/runbooks/stream-*.md. Pure. */
import { formatAge, formatCount } from '@windlass/base';
import {
  type Application,
  isAlive,
  isStreamMissing,
  isUnreplaced,
  type Worker,
} from './application.ts';
import {
  describeLag,
  describeLoss,
  formatShardName,
  isPersistentlyBehind,
  isStuck,
  listLaggingShards,
  type Shards,
} from './shards.ts';

/** Unread shards, too many shards, and handovers are normal for this long after a change. */
const settleMs = 60_000;
const thrashWindowMs = 300_000;
const lossWindowMs = 3_600_000;
const retentionShareMax = 0.5;
const outputPercentMax = 80;

export type Finding = {
  readonly severity: 'critical' | 'warning';
  readonly state: string;
  /** Null: unknown. */
  readonly sinceMs: number | null;
  readonly summary: string;
  readonly causes: readonly string[];
  readonly runbook: 'stream-lag-grows' | 'stream-leases-thrash' | 'stream-overflow';
};

export type ApplicationView = {
  readonly application: Application;
  readonly shards: Shards;
  readonly nowMs: number;
  /** False in the first seconds: there may be workers that the API hasn't heard of. */
  readonly isComplete: boolean;
};

/** The worst first. */
export function listFindings(view: ApplicationView): readonly Finding[] {
  const outage = checkOutage(view);
  const isRead = view.application.workers.some(isAlive);
  // Without workers, the rest is out of date, or only a consequence.
  const checks =
    outage === null && isRead
      ? [
          checkUnreadShards,
          checkLag,
          checkLostRecords,
          checkWorkers,
          checkOverflow,
          checkOutputUsage,
          checkThrashing,
        ]
      : [checkLostRecords];
  const all = [outage, ...checks.map((check) => check(view))].filter((each) => each !== null);
  return ['critical', 'warning'].flatMap((worst) => all.filter((each) => each.severity === worst));
}

/** Follows the worker's name. @param shardCount how many it reads */
export function describeWorker(worker: Worker, shardCount: number, nowMs: number): string {
  const age = formatAge(nowMs - worker.lastSeenMs);
  switch (worker.state) {
    case 'starting':
      return 'starting';
    case 'running':
      return `reads ${formatCount(shardCount, 'shard')}`;
    case 'unable':
      return worker.error;
    case 'stopped':
      return `stopped ${age} ago`;
    case 'failed':
      return `failed ${age} ago: ${worker.error}`;
    case 'silent': {
      if (worker.shardCount === 0) return `silent for ${age}: it had no shards`;
      const left = worker.shards.length;
      const shards = formatCount(left === 0 ? worker.shardCount : left, 'shard is', 'shards are');
      return `silent for ${age}: ${left === 0 ? `its ${shards} taken over` : `${shards} not taken over yet`}`;
    }
    default:
      return worker.state satisfies never;
  }
}

function checkOutage({ application, isComplete, nowMs, shards }: ApplicationView): Finding | null {
  const { fleet, workers } = application;
  if (!isComplete || workers.some(({ state }) => state === 'running')) return null;
  const broken = workers.filter((worker) => isUnreplaced(worker) || worker.state === 'unable');
  if (broken.length === 0) return null;
  const sinceMs = Math.max(
    ...broken.map(({ error, errorSinceMs, lastSeenMs }) =>
      error === '' ? lastSeenMs : errorSinceMs,
    ),
  );
  const age = formatAge(nowMs - sinceMs);
  const error = broken.find((worker) => worker.error !== '' && worker.state !== 'silent')?.error;
  const lagSeconds = shards.held.reduce(
    (worst, shard) => Math.max(worst, shard.lagSeconds),
    Math.floor((nowMs - sinceMs) / 1_000),
  );
  const retentionSeconds = broken.some(isStreamMissing) ? 0 : fleet?.retentionSeconds;
  const loss = describeLoss(retentionSeconds ? retentionSeconds - lagSeconds : null);
  const who = broken.length === 1 ? 'its worker is' : `all ${broken.length} workers are`;
  return {
    severity: broken.some(isStreamMissing) && !workers.some(isAlive) ? 'warning' : 'critical',
    state: error === undefined ? 'silent' : 'unable',
    sinceMs,
    summary:
      error === undefined
        ? `${who} silent for ${age}${loss}`
        : `not read for ${age}: ${error}${loss}`,
    causes: error === undefined ? ["the workers have crashed, or can't reach NATS"] : [],
    runbook: 'stream-lag-grows',
  };
}

function checkUnreadShards({
  application: { fleet },
  nowMs,
  shards,
}: ApplicationView): Finding | null {
  const overdue = shards.unread
    .filter(({ sinceMs }) => nowMs - sinceMs > settleMs)
    .sort((left, right) => left.sinceMs - right.sinceMs);
  const [oldest] = overdue;
  if (oldest === undefined || fleet === null) return null;
  const which =
    overdue.length === 1 ? formatShardName(oldest.id) : formatCount(overdue.length, 'shard');
  const ageMs = nowMs - oldest.sinceMs;
  const { leasesOver, retentionSeconds } = fleet;
  const loss = describeLoss(retentionSeconds ? retentionSeconds - Math.floor(ageMs / 1_000) : null);
  return {
    severity: 'critical',
    state: 'unread',
    sinceMs: oldest.sinceMs,
    summary: `nobody has read ${which} for ${formatAge(ageMs)}${loss}`,
    causes: [],
    runbook: leasesOver > 0 ? 'stream-overflow' : 'stream-lag-grows',
  };
}

function checkLag({ application: { fleet }, nowMs, shards }: ApplicationView): Finding | null {
  const behind = listLaggingShards(shards).filter(
    (shard) => isStuck(shard) || isPersistentlyBehind(shard),
  );
  const [furthest] = behind;
  if (furthest === undefined) return null;
  const isUrgent = furthest.lagSeconds > retentionShareMax * (fleet?.retentionSeconds || Infinity);
  const worst = isUrgent ? furthest : (behind.find(isStuck) ?? furthest);
  const error = worst.error || behind.find((shard) => shard.error !== '')?.error;
  const more = formatCount(behind.length - 1, 'more shard is', 'more shards are');
  return {
    severity: isUrgent || isStuck(worst) ? 'critical' : 'warning',
    state: isStuck(worst) ? 'stuck' : 'behind',
    sinceMs: isStuck(worst) ? nowMs - 1_000 * worst.sinceSuccessSeconds : null,
    summary: describeLag(worst),
    causes: [
      ...(error === undefined ? [] : [`last error: ${error}`]),
      ...(behind.length > 1 ? [`${more} behind`] : []),
    ],
    runbook: 'stream-lag-grows',
  };
}

function checkLostRecords({ application: { loss }, nowMs }: ApplicationView): Finding | null {
  if (loss === null || nowMs - loss.atMs >= lossWindowMs) return null;
  const age = formatAge(nowMs - loss.atMs);
  return {
    severity: 'critical',
    state: 'records-lost',
    sinceMs: loss.atMs,
    summary: `${formatShardName(loss.shardId)} lost records ${age} ago: they expired before they were read`,
    causes: [],
    runbook: 'stream-lag-grows',
  };
}

function checkWorkers({ application: { workers }, nowMs }: ApplicationView): Finding | null {
  const unhealthy = workers
    .filter(({ shards, state }) => state === 'unable' || (state === 'silent' && shards.length > 0))
    .sort((left, right) => (left.name < right.name ? -1 : 1));
  const [first] = unhealthy;
  if (first === undefined) return null;
  const isSilent = first.state === 'silent';
  const more = formatCount(unhealthy.length - 1, 'more worker is', 'more workers are');
  return {
    severity: 'warning',
    state: isSilent ? 'worker-silent' : 'worker-unable',
    sinceMs: isSilent ? first.lastSeenMs : first.errorSinceMs,
    summary: `${first.name}${isSilent ? ' is' : ':'} ${describeWorker(first, 0, nowMs)}`,
    causes: unhealthy.length > 1 ? [`${more} silent or can't read`] : [],
    runbook: 'stream-lag-grows',
  };
}

function checkOverflow({ application: { fleet } }: ApplicationView): Finding | null {
  if (fleet === null || fleet.leasesOver === 0 || 1_000 * fleet.overSeconds < settleMs) return null;
  const over = formatCount(fleet.leasesOver, 'shard');
  const needed = formatCount(fleet.recommendedWorkers, 'worker is', 'workers are');
  return {
    severity: 'warning',
    state: 'overflow',
    sinceMs: fleet.lastSeenMs - 1_000 * fleet.overSeconds,
    summary: `${over} more than the workers may hold: ${needed} needed`,
    causes: [],
    runbook: 'stream-overflow',
  };
}

function checkOutputUsage({ application: { fleet } }: ApplicationView): Finding | null {
  if (fleet === null || fleet.outputPercent <= outputPercentMax) return null;
  return {
    severity: 'warning',
    state: 'output-filling',
    sinceMs: null,
    summary: `its JetStream stream is ${fleet.outputPercent}% full; reading stops when it is full`,
    causes: [],
    runbook: 'stream-lag-grows',
  };
}

function checkThrashing({ application: { moves }, nowMs }: ApplicationView): Finding | null {
  const unexpected = moves.filter(
    ({ atMs, calmSeconds, isLost, reason }) =>
      nowMs - atMs < thrashWindowMs &&
      (isLost || (reason === 'balance' && 1_000 * calmSeconds > settleMs)),
  );
  const [last] = unexpected;
  if (last === undefined) return null;
  const what = `${formatShardName(last.shardId)} was ${last.isLost ? 'lost' : 'handed over'} by ${last.from}`;
  return {
    severity: 'warning',
    state: 'leases-moving',
    sinceMs: null,
    summary: `${formatCount(unexpected.length, 'lease')} moved unexpectedly in the last 5 min`,
    causes: [`${what} ${formatAge(nowMs - last.atMs)} ago: ${last.reason}`],
    runbook: 'stream-leases-thrash',
  };
}
