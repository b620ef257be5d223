/** Reads the Jobs of a deployment from Kubernetes, with their results. */
import { compareText } from '@windlass/base';
import {
  findJobPod,
  formatJobSelector,
  needsJobEvents,
  type ObservedJob,
  readJobResult,
} from '@windlass/deployment-model';
import { type CallOptions, events, jobs, type KubeClient, pods } from '@windlass/kube';
import type { Job, Pod } from '@windlass/kube-model';
import type { NamespaceScope } from './resources.ts';

/** Far more than the Jobs of a week of releases, together with the runs that are kept. */
const itemsMax = 2_500;

type Lister = Pick<KubeClient, 'list' | 'listAll'>;

type JobFilter = {
  readonly namespace: string;
  /** The ID of the deployment's request. */
  readonly requestId: string;
  /** Only the Jobs that have this label. */
  readonly label?: string;
  /** Only the Job with this name. */
  readonly name?: string | undefined;
};

/** Returns the newest Job first. */
export async function readJobs(
  kube: Lister,
  { namespace, requestId, label, name }: JobFilter,
  nowMs: number,
  options: CallOptions,
): Promise<ObservedJob[]> {
  const scope = { namespace, ...options };
  const ownSelector = formatJobSelector(requestId);
  const jobSelector = label ? `${ownSelector},${label}` : ownSelector;
  const byName = name ? { fieldSelector: `metadata.name=${name}` } : {};
  const jobList = await kube.listAll(jobs, {
    labelSelector: jobSelector,
    itemsMax,
    ...scope,
    ...byName,
  });
  if (jobList.items.length === 0) return [];

  const podSelector = name ? `${jobSelector},batch.kubernetes.io/job-name=${name}` : jobSelector;
  const podList = await kube.listAll(pods, { labelSelector: podSelector, itemsMax, ...scope });
  const newestFirst = jobList.items.toSorted(({ metadata: left }, { metadata: right }) =>
    compareText(right.creationTimestamp ?? '', left.creationTimestamp ?? ''),
  );
  return Promise.all(newestFirst.map((job) => observeJob(kube, job, podList.items, nowMs, scope)));
}

/** Reads events only for a pending Job, because they may be the only sign of why it hasn't started. */
async function observeJob(
  kube: Lister,
  job: Job,
  allPods: readonly Pod[],
  nowMs: number,
  scope: NamespaceScope,
): Promise<ObservedJob> {
  const pod = findJobPod(job, allPods);
  const result = readJobResult(job, allPods, nowMs);
  if (result.state !== 'pending' || !needsJobEvents(job, pod)) return { job, pod, result };
  const fieldSelector = `involvedObject.uid=${(pod ?? job).metadata.uid}`;
  const eventList = await kube.list(events, { fieldSelector, ...scope });
  return { job, pod, result: readJobResult(job, allPods, nowMs, eventList.items) };
}
