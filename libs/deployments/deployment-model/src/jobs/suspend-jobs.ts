/** Suspends the cron jobs of a spec, as a preview requires. */
import type { DeploymentSpec } from '../spec/index.ts';

type WithJobs = Pick<DeploymentSpec, 'jobs'>;

/** The names of the cron jobs that the spec doesn't suspend. */
export function listActiveJobs({ jobs = [] }: WithJobs): string[] {
  return jobs.filter(({ suspend }) => !suspend).map(({ name }) => name);
}

export function suspendJobs<Spec extends WithJobs>(spec: Spec): Spec {
  if (spec.jobs === undefined) return spec;
  return { ...spec, jobs: spec.jobs.map((job) => ({ ...job, suspend: true })) };
}
