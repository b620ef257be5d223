/** The state and the last result of a scheduled job, from its CronJob and its runs. */
import { compareText } from '@windlass/base';
import { type CronJob, isTimeZone, nextRun } from '@windlass/kube-model';
import type { CronJobEntry } from '../spec/index.ts';
import type { JobResult, ObservedJob } from './job-result.ts';

export const scheduleStates = ['scheduled', 'running', 'suspended', 'overdue', 'missing'] as const;

/** Stored in `deployments.cron_job_results`. Times are RFC 3339. */
export type CronJobStatus = Required<Pick<CronJobEntry, 'name' | 'schedule' | 'timeZone'>> & {
  readonly state: (typeof scheduleStates)[number];
  /** In the past while a run is late. Null if none is scheduled, or if that is unknown. */
  readonly nextRunAt: string | null;
  readonly lastRun: LastRun | null;
};

type LastRun = Pick<JobResult, 'exitCode' | 'message' | 'missingSecret'> & {
  readonly name: string;
  readonly state: 'succeeded' | 'failed';
  /** When it finished. For a pod that can't start, when it was created. */
  readonly at: string;
};

type Observation = {
  readonly cronJob: Partial<CronJob> | undefined;
  /** Also those of `run --job`. */
  readonly runs: readonly Omit<ObservedJob, 'pod'>[];
  readonly previous: CronJobStatus | undefined;
  /** A paused deployment gets no new CronJobs. */
  readonly isPaused: boolean;
};

/** Kubernetes starts a run within seconds. This leaves time for a failover of its controller. */
const lateMsMax = 300_000;

/** The status until the CronJob has been read. */
export function toInitialStatus(job: CronJobEntry): CronJobStatus {
  const { name, schedule, timeZone = 'UTC', suspend } = job;
  const state = suspend ? 'suspended' : 'scheduled';
  return { name, schedule, timeZone, state, nextRunAt: null, lastRun: null };
}

export function assessCronJob(job: CronJobEntry, seen: Observation, nowMs: number): CronJobStatus {
  const lastRun = findLastRun(seen);
  const known = { ...toInitialStatus(job), lastRun };
  const { metadata, spec, status } = seen.cronJob ?? {};
  if (spec === undefined) {
    return { ...known, state: job.suspend || seen.isPaused ? 'suspended' : 'missing' };
  }
  const { schedule, timeZone = 'UTC' } = spec;
  const live = { ...known, schedule, timeZone };
  if (spec.suspend) return { ...live, state: 'suspended' };
  const after = new Date(status?.lastScheduleTime ?? metadata?.creationTimestamp ?? nowMs);
  const next = isTimeZone(timeZone) ? nextRun(schedule, after, timeZone) : null;
  const nextRunAt = next?.ok ? next.value.toISOString() : null;
  if (seen.runs.some(({ result }) => result.active))
    return { ...live, nextRunAt, state: 'running' };
  // Kubernetes makes up for a missed run once the previous one has finished, or the CronJob has changed.
  const changes = (metadata?.managedFields ?? []).filter(({ subresource }) => !subresource);
  const ends = seen.runs.map((run) => run.job.status?.conditions?.at(-1)?.lastTransitionTime);
  const times = [nextRunAt, lastRun?.at, ...ends, ...changes.map(({ time }) => time)];
  const isLate = times.every((time) => !time || nowMs - Date.parse(time) > lateMsMax);
  return { ...live, nextRunAt, state: nextRunAt !== null && isLate ? 'overdue' : 'scheduled' };
}

/** The stored result outlives its Job and its pod. Runs that a user has stopped don't count. */
function findLastRun({ runs, previous }: Observation): LastRun | null {
  const stored = previous?.lastRun ?? null;
  const results = runs.flatMap(({ job: { metadata }, result }): LastRun[] => {
    const { name = '', creationTimestamp = '' } = metadata;
    const { state, exitCode, message, missingSecret, reason, finishedAt } = result;
    if (state === 'pending' || state === 'running') return [];
    if (name === stored?.name && exitCode === null && !result.active) return [stored];
    const at = finishedAt ?? creationTimestamp;
    return reason === 'Stopped' ? [] : [{ name, state, exitCode, message, missingSecret, at }];
  });
  const isListed = runs.some(({ job }) => job.metadata.name === stored?.name);
  const all = stored === null || isListed ? results : [...results, stored];
  return all.toSorted((left, right) => compareText(right.at, left.at))[0] ?? null;
}
