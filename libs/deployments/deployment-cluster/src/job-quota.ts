/** Finished Jobs are kept for their logs, but they must not use up the quota that a new Job needs. */
import { setTimeout as sleep } from 'node:timers/promises';
import { jobLabelNames, toFinalizePatch } from '@windlass/deployment-model';
import { type CallOptions, fieldManager, jobs, type KubeClient, KubeError } from '@windlass/kube';
import type { Job } from '@windlass/kube-model';

/** A Job is kept at least this long, so that the worker, which checks every 2 s, sees its result. */
const resultReadMs = 10_000;
/** Kubernetes updates a quota's usage within a second of a deletion. */
const retryMs = 2_000;
const retriesMax = 7;

/**
 * Makes sure that the namespace's quota of Jobs has room for this Job, by creating it as a dry run.
 * While the quota is full, this deletes a finished Job: the oldest of the same deployment, or else
 * the oldest of another deployment.
 *
 * @param options with `dryRun`, this deletes nothing, and succeeds if there is a Job to delete
 * @returns the Job as admission webhooks would change it; unchanged if a dry run has found no room
 * @throws KubeError if the Job is still rejected
 */
export async function makeRoomForJob(
  kube: KubeClient,
  job: Job,
  { dryRun, ...options }: CallOptions & { readonly dryRun?: boolean },
): Promise<Job> {
  let hasExpiredJob = false;
  for (let retries = 0; ; retries += 1) {
    const result = await dryRunJob(kube, job, options);
    if (!(result instanceof KubeError)) return result;
    if (retries === retriesMax) throw result;

    const finishedJobs = await listFinishedJobs(kube, job.metadata.namespace ?? '', options);
    // After a deletion, it is worth waiting even if no finished Job is left: the quota lags behind.
    if (finishedJobs.length === 0 && !hasExpiredJob) throw result;
    if (dryRun) return job;
    const expendable = chooseJobToExpire(finishedJobs, job, Date.now());
    if (expendable !== null) {
      await expireJob(kube, expendable, options);
      hasExpiredJob = true;
    }
    await sleep(retryMs, undefined, { signal: options.signal });
  }
}

/** Creates the Job as a dry run. Returns the error of a full quota, and throws all others. */
async function dryRunJob(
  kube: KubeClient,
  job: Job,
  options: CallOptions,
): Promise<Job | KubeError> {
  try {
    return await kube.create(jobs, job, { ...options, fieldManager, dryRun: true });
  } catch (error) {
    if (error instanceof KubeError && exceedsJobQuota(error)) return error;
    throw error;
  }
}

/** Kubernetes only names the exhausted resource in its message. */
function exceedsJobQuota({ quota, originalMessage }: KubeError): boolean {
  return quota === 'exceeded' && originalMessage.includes(' count/jobs.batch');
}

/** The finished Jobs of all deployments in the namespace, starting with the one that ended first. */
async function listFinishedJobs(
  kube: KubeClient,
  namespace: string,
  options: CallOptions,
): Promise<readonly Job[]> {
  const labelSelector = jobLabelNames.type;
  const { items } = await kube.listAll(jobs, { ...options, namespace, labelSelector });
  const finished = items.filter((job) => getEndMs(job) !== 0);
  return finished.toSorted((left, right) => getEndMs(left) - getEndMs(right));
}

/** Null if there is no finished Job, or if the worker may not have read its result yet. */
function chooseJobToExpire(oldestFirst: readonly Job[], newJob: Job, nowMs: number): Job | null {
  const oldestOwn = oldestFirst.find((job) => getRequestId(job) === getRequestId(newJob));
  const oldest = oldestOwn ?? oldestFirst[0];
  if (oldest === undefined) return null;
  const wasResultRead = nowMs - getEndMs(oldest) > resultReadMs;
  return wasResultRead ? oldest : null;
}

/** Lets Kubernetes delete the Job and its pod once it has finished. */
export async function expireJob(kube: KubeClient, job: Job, options: CallOptions): Promise<void> {
  const { namespace = '', name = '', labels } = job.metadata;
  // Only the worker knows whether it has stored the result of a release.
  const isRun = labels?.[jobLabelNames.type] === 'run';
  const patch = { ...(isRun && toFinalizePatch(job)), spec: { ttlSecondsAfterFinished: 0 } };
  try {
    await kube.mergePatch(jobs, { namespace, name }, patch, { ...options, fieldManager });
  } catch (error) {
    const isAlreadyDeleted = error instanceof KubeError && error.status === 404;
    if (!isAlreadyDeleted) throw error;
  }
}

/** When the Job finished; 0 if it hasn't. */
function getEndMs(job: Job): number {
  const end = job.status?.conditions?.find(
    ({ type, status }) => status === 'True' && (type === 'Complete' || type === 'Failed'),
  );
  return Date.parse(end?.lastTransitionTime ?? '') || 0;
}

/** Identifies the deployment that the Job belongs to. */
function getRequestId({ metadata }: Job): string | undefined {
  return metadata.labels?.[jobLabelNames.request];
}
