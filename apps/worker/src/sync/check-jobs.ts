/** Stores the last results of a deployment's scheduled jobs. Part of each check for drift. */
import { canonicalJson } from '@windlass/base';
import { readJobs } from '@windlass/deployment-cluster';
import {
  assessCronJob,
  type ClusterState,
  createdFor,
  type DeploymentSpec,
  jobLabelNames,
  toEndPatch,
} from '@windlass/deployment-model';
import type { DriftCandidate, ObservedStore } from '@windlass/deployment-store';
import { fieldManager, jobs, type KubeClient } from '@windlass/kube';
import type { KubeObject } from '@windlass/kube-model';

type Deps = { kube: KubeClient; store: ObservedStore; signal: AbortSignal };

/** At least the time until the next check. */
const recheckMs = 60_000;

/** The metadata of the runs in a namespace, by request. */
export async function listRuns(
  { kube, signal }: Deps,
  namespace: string,
): Promise<Map<string | undefined, KubeObject[]>> {
  const all = await kube.listMetadata(jobs, {
    namespace,
    labelSelector: jobLabelNames.job,
    signal,
  });
  return Map.groupBy(all, ({ metadata }) => metadata.labels?.[jobLabelNames.request]);
}

/** Makes no request unless a run is newer than the stored result, or may still be active. */
export async function checkCronJobs(
  { kube, store, signal }: Deps,
  due: DriftCandidate & { readonly spec: DeploymentSpec },
  { deployment, dependents }: Pick<ClusterState, 'deployment' | 'dependents'>,
  listedRuns: readonly KubeObject[] = [],
): Promise<void> {
  const { namespace, request: requestId, cronJobResults, spec } = due;
  if (!spec.jobs?.length || deployment === null) {
    if (cronJobResults) await store.recordCronJobResults(due, null);
    return;
  }
  const nowMs = Date.now();
  const isKnown = ({ metadata: { labels, name, creationTimestamp = '' } }: KubeObject) => {
    const { state, lastRun } =
      cronJobResults?.find((each) => each.name === labels?.[jobLabelNames.job]) ?? {};
    return (
      state === 'scheduled' && lastRun && (name === lastRun.name || creationTimestamp < lastRun.at)
    );
  };
  const filter = { namespace, requestId, label: jobLabelNames.job };
  const all = listedRuns.every(isKnown) ? [] : await readJobs(kube, filter, nowMs, { signal });
  const checked = spec.jobs.map((job) => {
    const isOwn = ({ metadata }: KubeObject) => metadata.labels?.[jobLabelNames.job] === job.name;
    const runs = all.filter((run) => isOwn(run.job));
    const cronJob = dependents.CronJob?.find((each) => isOwn(each) && createdFor(deployment, each));
    const previous = cronJobResults?.find(({ name }) => name === job.name);
    const isPaused = deployment.spec?.paused === true;
    return { runs, status: assessCronJob(job, { cronJob, runs, previous, isPaused }, nowMs) };
  });
  const statuses = checked.map(({ status }) => status);
  if (canonicalJson(statuses) !== canonicalJson(cronJobResults))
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
