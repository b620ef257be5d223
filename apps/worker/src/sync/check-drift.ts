/** Checks the objects that belong to the Deployments. It only reports: `apply` repairs. See ADR 0074. */

import { setImmediate } from 'node:timers/promises';
import { canonicalJson } from '@windlass/base';
import {
  createPreflight,
  listNamespace,
  type PreflightSources,
  toIdentity,
} from '@windlass/deployment-cluster';
import {
  type ClusterState,
  findAutoscalerProblem,
  findDrift,
  findPartialChange,
  type Referenced,
  type Warning,
} from '@windlass/deployment-model';
import type { LeasedRevision } from '@windlass/deployment-store';
import { KubeError } from '@windlass/kube';
import { checkCronJobs, listRuns } from './check-jobs.ts';
import type { SyncDeps } from './handle-sync.ts';

type DriftDeps = SyncDeps & { readonly ignoreMissingMetrics: boolean };
type CheckDeps = DriftDeps & PreflightSources & { readonly known: Map<string, Referenced | null> };
type Checked = Parameters<typeof toIdentity>[0] & Pick<LeasedRevision, 'spec' | 'uid'>;

/** The cache also keeps outdated versions, so it is emptied at this size. */
const knownMax = 20_000;

/** False if the namespace can't be read. */
export async function checkDrift(deps: CheckDeps, namespace: string): Promise<boolean> {
  if (deps.known.size > knownMax) deps.known.clear();
  try {
    await checkNamespace(deps, namespace);
    return true;
  } catch (error) {
    if (deps.signal.aborted || !(error instanceof KubeError)) throw error;
    deps.log.warn('drift_not_checked', { namespace, reason: error.message });
    return false;
  }
}

async function checkNamespace(deps: CheckDeps, namespace: string): Promise<void> {
  const { kube, store, signal } = deps;
  const candidates = await store.listDriftCandidates(namespace);
  if (candidates.length === 0) return;
  const findObjects = await listNamespace(
    kube,
    candidates.map(({ spec }) => spec),
    { namespace, signal },
  );
  const runs = candidates.some(({ spec }) => spec.jobs) ? await listRuns(deps, namespace) : null;
  const preflight = createPreflight(deps, { namespace, signal }, deps.known);
  for (const each of candidates) {
    const change = { ...each, identity: toIdentity(each), patch: null, applied: null };
    const objects = findObjects(change.identity, each.spec);
    if (objects.deployment?.metadata.uid !== each.uid) continue;
    const { lasting } = await preflight({ change, state: objects, calls: [] }).catch(
      (error: unknown) => {
        if (!(error instanceof KubeError)) throw error;
        // The drift is known, even if a list of Secrets has timed out.
        return { lasting: each.warnings };
      },
    );
    await saveDrift(deps, each, objects, lasting);
    await checkCronJobs(deps, each, objects, runs?.get(each.request));
    // Thousands of comparisons must not keep leases from being renewed.
    await setImmediate();
  }
}

/** @param checked with `drift`, an unchanged result needs no query */
export async function saveDrift(
  { store, wakeActivity, ignoreMissingMetrics }: DriftDeps,
  checked: Checked & { readonly drift?: unknown; readonly warnings?: unknown },
  objects: Pick<ClusterState, 'deployment' | 'dependents'>,
  lasting: readonly Warning[],
): Promise<void> {
  const applied = { ...checked, identity: toIdentity(checked) };
  const drift = [
    ...findDrift(applied, objects),
    ...findPartialChange(applied, objects),
    ...findAutoscalerProblem(applied, objects, Date.now(), ignoreMissingMetrics),
  ];
  const warnings = lasting.filter(
    ({ field }) => !drift.some((it) => field === `${it.kind}/${it.name}`),
  );
  const stored = [checked.drift ?? null, checked.warnings ?? null];
  if (canonicalJson([drift, warnings]) === canonicalJson(stored)) return;
  if (await store.recordDrift(checked, drift, warnings)) wakeActivity(checked.identifier);
}
