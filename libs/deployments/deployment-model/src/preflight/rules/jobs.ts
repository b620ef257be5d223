import { formatNames } from '@windlass/base';
import type { Comparison, Finding } from '../comparison.ts';

/** Cron jobs don't stop with their deployment, which surprises those who stop it for maintenance. */
export function findContinuingJobs({ before, after }: Comparison): Finding[] {
  if (after.activeJobs.length === 0) return [];
  const stops = before.podsAtOnce !== 'none' && after.podsAtOnce === 'none';
  const pauses = !before.isPaused && after.isPaused;
  if (!stops && !pauses) return [];

  const state = stops ? 'with 0 replicas' : 'while it is paused';
  const message = `Its cron jobs keep running ${state}: ${formatNames(after.activeJobs)}. To stop a job, add "suspend: true" to it in the deployment's file.`;
  return [{ code: 'jobs-continue', field: 'jobs', message }];
}
