/** Stores the last results of a deployment's scheduled jobs. Part of each recheck. */
import {
  assessCronJob,
  createdFor,
  jobLabelNames,
  toCronJobLabels,
  toEndPatch,
} from '@windlass/deployment-model';
import { type DueRecheck, type ObservedStore, readJobs } from '@windlass/deployment-store';
import {
  cronJobs,
  type Deployment,
  fieldManager,
  formatSelector,
  jobs,
  type KubeClient,
  type KubeObject,
} from '@windlass/kube';

type Deps = { kube: KubeClient; store: ObservedStore; signal: AbortSignal };

/** The time until the next recheck. */
const recheckMs = 60_000;

export async function checkCronJobs(
  { kube, store, signal }: Deps,
  due: DueRecheck,
  deployment: Deployment,
): Promise<void> {
  const { namespace, requestId, cronJobResults } = due;
  if (!due.jobs?.length) {
    if (cronJobResults) await store.recordCronJobResults(due, null);
    return;
  }
  const nowMs = Date.now();
  const labelSelector = formatSelector({ matchLabels: toCronJobLabels(due) });
  const { items } = await kube.listAll(cronJobs, { namespace, labelSelector, signal });
  const filter = { namespace, requestId, label: jobLabelNames.job };
  const all = await readJobs(kube, filter, nowMs, { signal });
  const checked = due.jobs.map((job) => {
    const isOwn = ({ metadata }: KubeObject) => metadata.labels?.[jobLabelNames.job] === job.name;
    const runs = all.filter((run) => isOwn(run.job));
    const cronJob = items.find((each) => isOwn(each) && createdFor(deployment, each));
    const previous = cronJobResults?.find(({ name }) => name === job.name);
    const isPaused = deployment.spec?.paused === true;
    return { runs, status: assessCronJob(job, { cronJob, runs, previous, isPaused }, nowMs) };
  });
  const statuses = checked.map(({ status }) => status);
  await store.recordCronJobResults(due, statuses);
  // An injected sidecar keeps a finished run active, which blocks the next one. Ending it deletes
  // its log, so that waits until the next run is near.
  const near = checked.filter(
    ({ status }) => Date.parse(status.nextRunAt ?? '') <= nowMs + recheckMs,
  );
  for (const run of near.flatMap(({ runs }) => runs)) {
    const [key, patch] = [{ namespace, name: run.job.metadata.name ?? '' }, toEndPatch(run)];
    if (patch !== null) await kube.mergePatch(jobs, key, patch, { fieldManager, signal });
  }
}
