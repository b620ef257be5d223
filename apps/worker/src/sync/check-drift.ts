/** Checks the objects that belong to the Deployments. It only reports: `apply` repairs. See ADR 0074. */

import { setImmediate } from 'node:timers/promises';
import { canonicalJson } from '@windlass/base';
import { type ClusterState, findAutoscalerProblem, findDrift } from '@windlass/deployment-model';
import { type ClaimedRevision, listNamespace, toIdentity } from '@windlass/deployment-store';
import { KubeError } from '@windlass/kube';
import { checkCronJobs, listRuns } from './check-jobs.ts';
import type { SyncDeps } from './handle-sync.ts';

type DriftDeps = SyncDeps & { readonly ignoreMissingMetrics: boolean };
type Checked = Parameters<typeof toIdentity>[0] & Pick<ClaimedRevision, 'spec' | 'uid'>;

/** So that a few slow namespaces don't delay the others. */
const concurrency = 4;

export async function checkDrift(deps: DriftDeps): Promise<void> {
  const queue = (await deps.store.listDriftNamespaces()).values();
  const work = async () => {
    for (const namespace of queue) {
      await checkNamespace(deps, namespace).catch((error: unknown) => {
        if (deps.signal.aborted || !(error instanceof KubeError)) throw error;
        deps.log.warn('drift_not_checked', { namespace, reason: error.message });
      });
    }
  };
  await Promise.all(Array.from({ length: concurrency }, work));
}

async function checkNamespace(deps: DriftDeps, namespace: string): Promise<void> {
  const { kube, store, signal } = deps;
  const candidates = await store.listDriftCandidates(namespace);
  const findObjects = await listNamespace(
    kube,
    candidates.map(({ spec }) => spec),
    { namespace, signal },
  );
  const runs = candidates.some(({ spec }) => spec.jobs) ? await listRuns(deps, namespace) : null;
  for (const each of candidates) {
    const objects = findObjects(toIdentity(each), each.spec);
    if (objects.deployment?.metadata.uid !== each.uid) continue;
    await saveDrift(deps, each, objects);
    await checkCronJobs(deps, each, objects, runs?.get(each.request));
    // Thousands of comparisons must not keep claims from being renewed.
    await setImmediate();
  }
}

/** @param checked with `drift`, an unchanged result needs no query */
export async function saveDrift(
  { store, wakeActivity, ignoreMissingMetrics }: DriftDeps,
  checked: Checked & { readonly drift?: unknown },
  objects: Pick<ClusterState, 'deployment' | 'dependents'>,
): Promise<void> {
  const applied = { ...checked, identity: toIdentity(checked) };
  const drift = [
    ...findDrift(applied, objects),
    ...findAutoscalerProblem(applied, objects, Date.now(), ignoreMissingMetrics),
  ];
  if (canonicalJson(drift) === canonicalJson(checked.drift ?? null)) return;
  if (await store.recordDrift(checked, drift)) wakeActivity(checked.identifier);
}
