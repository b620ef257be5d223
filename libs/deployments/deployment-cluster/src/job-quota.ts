/** Finished Jobs stay for their logs, but must not keep a new one from starting. */
import { setTimeout as sleep } from 'node:timers/promises';
import { jobLabelNames } from '@windlass/deployment-model';
import { type CallOptions, fieldManager, jobs, type KubeClient, KubeError } from '@windlass/kube';
import type { Job } from '@windlass/kube-model';

/** A worker checks a release command every 2 s, and must see its result first. */
const resultReadMs = 10_000;
/** Kubernetes updates a quota's usage within a second of a deletion. */
const retryMs = 2_000;
const retriesMax = 7;

/**
 * Creates the Job as a dry run. While the namespace's quota of Jobs is full, this deletes a finished
 * one: the oldest of the same deployment, or else of another.
 *
 * @param options `dryRun` deletes nothing, and succeeds if there is a Job to delete
 * @throws KubeError if the Job is still rejected
 */
export async function makeRoomForJob(
  kube: KubeClient,
  job: Job,
  { dryRun, ...options }: CallOptions & { readonly dryRun?: boolean },
): Promise<void> {
  const { namespace = '', labels } = job.metadata;
  const isOwn = ({ metadata }: Job) =>
    metadata.labels?.[jobLabelNames.request] === labels?.[jobLabelNames.request];
  for (let retries = 0, hasDeleted = false; ; retries += 1) {
    try {
      await kube.create(jobs, job, { ...options, fieldManager, dryRun: true });
      return;
    } catch (error) {
      const isFull =
        error instanceof KubeError && /exceeded quota.* count\/jobs\.batch/.test(error.message);
      if (!isFull || retries === retriesMax) throw error;
      const { items } = await kube.listAll(jobs, {
        ...options,
        namespace,
        labelSelector: jobLabelNames.type,
      });
      const finished = items.filter(getEndMs).toSorted((a, b) => getEndMs(a) - getEndMs(b));
      if (finished.length === 0 && !hasDeleted) throw error;
      if (dryRun) return;
      const oldest = finished.find(isOwn) ?? finished[0];
      if (oldest && Date.now() - getEndMs(oldest) > resultReadMs) {
        await expireJob(kube, oldest, options);
        hasDeleted = true;
      }
      await sleep(retryMs, undefined, { signal: options.signal });
    }
  }
}

/** Lets Kubernetes delete the Job and its pod once it has finished. */
export async function expireJob(
  kube: KubeClient,
  { metadata: { namespace = '', name = '' } }: Job,
  options: CallOptions,
): Promise<void> {
  const patch = { spec: { ttlSecondsAfterFinished: 0 } };
  await kube
    .mergePatch(jobs, { namespace, name }, patch, { ...options, fieldManager })
    .catch((error: unknown) => {
      if (!(error instanceof KubeError && error.status === 404)) throw error;
    });
}

/** 0 until it has finished. */
function getEndMs(job: Job): number {
  const end = job.status?.conditions?.find(
    ({ type, status }) => status === 'True' && (type === 'Complete' || type === 'Failed'),
  );
  return Date.parse(end?.lastTransitionTime ?? '') || 0;
}
