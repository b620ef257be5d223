/** Reads the Jobs of a deployment from Kubernetes, with their results. */
import { compareText } from '@windlass/base';
import {
  findJobPod,
  formatJobSelector,
  type ObservedJob,
  readJobResult,
} from '@windlass/deployment-model';
import { type CallOptions, events, jobs, type KubeClient, pods } from '@windlass/kube';

/** Far more than a week of releases, and the runs that are kept. */
const itemsMax = 2_500;

/** Newest first. @param filter `name` is that of a Job; `label` is one that it must have */
export async function readJobs(
  kube: Pick<KubeClient, 'list' | 'listAll'>,
  filter: { namespace: string; requestId: string; label?: string; name?: string | undefined },
  nowMs: number,
  options: CallOptions,
): Promise<ObservedJob[]> {
  const { namespace, requestId, label, name } = filter;
  const selector = formatJobSelector(requestId) + (label ? `,${label}` : '');
  const all = { namespace, labelSelector: selector, itemsMax, ...options };
  const named = name ? { fieldSelector: `metadata.name=${name}` } : {};
  const { items } = await kube.listAll(jobs, { ...all, ...named });
  if (items.length === 0) return [];
  const labelSelector = selector + (name ? `,batch.kubernetes.io/job-name=${name}` : '');
  const podList = (await kube.listAll(pods, { ...all, labelSelector })).items;
  const newestFirst = items.toSorted(({ metadata: left }, { metadata: right }) =>
    compareText(right.creationTimestamp ?? '', left.creationTimestamp ?? ''),
  );
  return Promise.all(
    newestFirst.map(async (job) => {
      const pod = findJobPod(job, podList);
      const result = readJobResult(job, podList, nowMs);
      if (result.state !== 'pending') return { job, pod, result };
      const fieldSelector = `involvedObject.uid=${(pod ?? job).metadata.uid}`;
      const recent = await kube.list(events, { namespace, fieldSelector, ...options });
      return { job, pod, result: readJobResult(job, podList, nowMs, recent.items) };
    }),
  );
}
