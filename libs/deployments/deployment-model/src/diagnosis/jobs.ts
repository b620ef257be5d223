/** Explains the scheduled jobs of a deployment. problems.ts decides which have a problem. */
import type { NextStep } from '@windlass/diagnosis';
import { type Finding, formatSince, runbook } from '@windlass/diagnosis';
import type { CronJobStatus } from '../jobs/index.ts';
import type { CronJobProblem } from './problems.ts';

export function explainCronJobProblem(
  { kind, job, since }: CronJobProblem,
  nowMs: number,
): Finding {
  const { name, schedule, timeZone, lastRun } = job;
  const age = formatSince(since, nowMs);
  const texts = {
    failed: {
      title: `The job ${name} failed`,
      summary: `The run ${lastRun?.name} failed ${age} ago: it ${lastRun?.message}`,
    },
    overdue: {
      title: `The job ${name} is overdue`,
      summary: `A run was due ${age} ago (${schedule}, ${timeZone}), but Kubernetes has not started it`,
    },
  }[kind];
  const next: NextStep[] = [];
  // Without an exit code, its pod was lost, was stopped or never started.
  const hasLog = kind === 'failed' && lastRun !== null && lastRun.exitCode !== null;
  if (hasLog) next.push({ action: 'run-logs', label: `View the log of ${name}`, id: lastRun.name });
  // A job only runs once at a time.
  if (job.state !== 'running') next.push({ action: 'run-job', label: `Run ${name} now`, id: name });
  next.push(runbook('job-failed'));
  return { severity: 'warning', state: `job-${kind}`, since, ...texts, next };
}

export function describeJob({ name, state, lastRun }: CronJobStatus, nowMs: number): string {
  const last =
    lastRun && `last run ${lastRun.state} ${formatSince(new Date(lastRun.at), nowMs)} ago`;
  return `The job ${name} is ${state} (${last ?? 'no result yet'})`;
}
