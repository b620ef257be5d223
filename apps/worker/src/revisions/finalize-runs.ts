/** Lets Kubernetes delete the Jobs of one-off commands that a finalizer keeps. See `keepRunResult`. */
import { formatJobSelector, hasRunResultExpired, jobLabelNames } from '@windlass/deployment-model';
import type { LeasedRevision } from '@windlass/deployment-store';
import { isDenied, jobs } from '@windlass/kube';
import { type JobDeps, removeFinalizer } from './release-jobs.ts';

/** Part of the periodic check of a namespace. @throws KubeError */
export async function finalizeExpiredRuns(
  deps: JobDeps,
  namespace: string,
  nowMs: number,
): Promise<void> {
  for (const job of await listJobs(deps, namespace, `${jobLabelNames.type}=run`)) {
    if (hasRunResultExpired(job, nowMs)) await removeFinalizer(deps, job);
  }
}

/** For a deletion or an unadoption, after which the namespace may no longer be checked. @throws KubeError */
export async function finalizeAllRuns(deps: JobDeps, lease: LeasedRevision): Promise<void> {
  const runs = await listJobs(deps, lease.namespace, formatJobSelector(lease.request, 'run'));
  for (const job of runs) await removeFinalizer(deps, job);
}

async function listJobs({ kube, signal }: JobDeps, namespace: string, labelSelector: string) {
  try {
    return await kube.listMetadata(jobs, { namespace, labelSelector, signal });
  } catch (error) {
    // An installation that runs no commands doesn't need this permission.
    if (isDenied(error)) return [];
    throw error;
  }
}
