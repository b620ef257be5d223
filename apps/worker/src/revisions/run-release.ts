/** Carries out the steps of a release that `nextReleaseCommandStep` chooses. See ADR 0068. */

import { hash } from 'node:crypto';
import {
  type DeploymentState,
  expireJob,
  makeRoomForJob,
  readJobs,
  sendPlanned,
} from '@windlass/deployment-cluster';
import {
  containerName,
  type DesiredChange,
  findActiveReleaseCommand,
  formatJobSelector,
  jobLabelNames,
  nextReleaseCommandStep,
  type PlannedCall,
  planReleaseCommand,
  type ReleaseCommandState,
  readOwnership,
  selectorLabels,
  toFinalizePatch,
  toReleaseCommandName,
  toReleaseCommandRecord,
  type Warning,
} from '@windlass/deployment-model';
import type { LeasedRevision, RevisionQueue } from '@windlass/deployment-store';
import {
  configMaps,
  fieldManager,
  formatSelector,
  isDenied,
  jobs,
  type KubeClient,
  pods,
  type Resource,
} from '@windlass/kube';
import type { Job, KubeObject } from '@windlass/kube-model';
import { type AttemptOutcome, FailureCode, nothingToDo } from './outcome.ts';

export type ReleaseCommandDeps = {
  readonly kube: KubeClient;
  readonly signal: AbortSignal;
  readonly revisions: Pick<RevisionQueue, 'readReleaseCommand' | 'recordReleaseCommand'>;
};

export type Planned = {
  readonly kind: 'planned';
  readonly change: DesiredChange;
  readonly state: DeploymentState;
  readonly calls: readonly PlannedCall[];
  readonly lasting: readonly Warning[];
};

/** More than a release takes without waiting. */
const stepsMax = 6;
/** As many as a CronJob keeps. Finished Jobs count towards quotas, which CronJobs need too. */
const keptMax = 3;

/** Null once the release has succeeded. @param plan reads the cluster, and plans the whole change */
export async function runReleaseCommand(
  deps: ReleaseCommandDeps,
  lease: LeasedRevision,
  plan: () => Promise<AttemptOutcome | Planned>,
): Promise<AttemptOutcome | null> {
  const { kube, revisions, signal } = deps;
  const { namespace, request: requestId, createdAt } = lease;
  // After a restore of PostgreSQL, another change can get the same revision, but not the same time.
  const suffix = hash('sha256', `${requestId} ${createdAt.getTime()}`).slice(0, 8);
  for (let steps = 0; steps < stepsMax; steps += 1) {
    const state = await revisions.readReleaseCommand(lease);
    const name = state.record?.job ?? toReleaseCommandName(lease, suffix);
    const [found] = await readJobs(kube, { namespace, requestId, name }, state.nowMs, { signal });
    const step = nextReleaseCommandStep(state, found);
    if (step.kind === 'done') return null;
    if (step.kind === 'fail') return { kind: 'permanent', error: step.error };
    if (step.kind === 'start') {
      const stopped = await start(deps, lease, { ...state, name, job: found?.job }, plan);
      if (stopped !== null) return stopped;
    }
    if (step.kind === 'delete') await remove(deps, jobs, step.job.metadata);
    if ('record' in step && !(await revisions.recordReleaseCommand(lease, step.record)))
      return nothingToDo;
    if ('patch' in step)
      await kube.mergePatch(jobs, { namespace, name }, step.patch, { fieldManager, signal });
    if (step.kind === 'wait') break;
  }
  return { kind: 'waiting' };
}

/** Records the start, creates the Job unless it exists, and records its UID. Null if that is done. */
async function start(
  deps: ReleaseCommandDeps,
  lease: LeasedRevision,
  { record, name, job, nowMs }: ReleaseCommandState & { name: string; job: Job | undefined },
  plan: () => Promise<AttemptOutcome | Planned>,
): Promise<AttemptOutcome | null> {
  const { kube, revisions, signal } = deps;
  const { namespace } = lease;
  const startedMs = Date.parse(job?.metadata.creationTimestamp ?? '') || nowMs;
  const started = record ?? toReleaseCommandRecord(name, lease.spec, startedMs);
  if (job === undefined) {
    const planned = await plan();
    if (planned.kind !== 'planned') return planned;
    const { change, state, calls } = planned;
    const desired = planReleaseCommand(change, state, calls, name);
    if (!desired.ok) return { kind: 'permanent', error: desired.error };
    // No migration runs for a change that Kubernetes rejects.
    const target = { identity: change.identity, owner: state.deployment };
    for (const call of calls) await sendPlanned(kube, call, target, { signal, dryRun: true });
    await makeRoomForJob(kube, desired.value, { signal });
    // By name, because a restore of PostgreSQL can lose the request of a release that still runs.
    const matchLabels = { ...selectorLabels(lease), [jobLabelNames.type]: 'release' };
    const labelSelector = formatSelector({ matchLabels });
    const { items } = await kube.listAll(jobs, { namespace, labelSelector, signal });
    const blocked = await awaitOthers(deps, lease, items, nowMs);
    if (blocked !== null) return blocked;
    if (!(await revisions.recordReleaseCommand(lease, started))) return nothingToDo;
    // A paused worker could still resume the Job of an earlier revision.
    for (const { metadata, spec } of items) {
      const isOwn = metadata.labels?.[jobLabelNames.request] === lease.request;
      if (isOwn && spec?.suspend) await remove(deps, jobs, metadata);
    }
    for (const old of items) await finalize(deps, old);
    const newestFirst = items.toSorted(
      (a, b) => readOwnership(b.metadata).revision - readOwnership(a.metadata).revision,
    );
    for (const old of newestFirst.slice(keptMax - 1)) await expireJob(kube, old, { signal });
    for (const call of calls) if (call.isEarly) await sendPlanned(kube, call, target, { signal });
    job = await kube.create(jobs, desired.value, { fieldManager, signal });
  }
  const { uid = '' } = job.metadata;
  if (await revisions.recordReleaseCommand(lease, { ...started, uid })) return null;
  // The lease is lost. Remove the Job, unless the new holder uses it, or still can.
  const now = await revisions.readReleaseCommand(lease);
  const isUsed = now.record?.uid ? now.record.uid === uid : now.isOpen;
  if (!isUsed && job.spec?.suspend) await remove(deps, jobs, { namespace, name, uid });
  return nothingToDo;
}

/** Null if none of these Jobs is active, and no release pod of the deployment. */
async function awaitOthers(
  { kube, signal }: ReleaseCommandDeps,
  lease: LeasedRevision,
  others: readonly Job[],
  nowMs: number,
): Promise<AttemptOutcome | null> {
  const labelSelector = formatJobSelector(lease.request, 'release');
  const { items } = await kube.listAll(pods, { namespace: lease.namespace, labelSelector, signal });
  const name = findActiveReleaseCommand({ jobs: others, pods: items }, containerName(lease), nowMs);
  if (name === undefined) return null;
  const message = `Waiting for the earlier release ${name} to end.`;
  const error = { code: FailureCode.ReleaseRunning, message };
  return { kind: 'transient', error, retryAfterMs: null, counts: false };
}

/**
 * Completes a deletion. Removes what was created before the Deployment, and has no owner. Then waits
 * for the release's pod, so that a new deployment with this name doesn't start a second one.
 */
export async function removeLeftovers(
  deps: ReleaseCommandDeps,
  lease: LeasedRevision,
): Promise<AttemptOutcome> {
  const { namespace, request, usedFields } = lease;
  const labelSelector = `${jobLabelNames.request}=${request}`;
  for (const field of usedFields) {
    const resource = field === 'release' ? jobs : configMaps;
    const { items } = await deps.kube
      .listAll<KubeObject>(resource, { namespace, labelSelector, signal: deps.signal })
      .catch((error: unknown) => {
        // The creation may have failed for lack of this permission.
        if (isDenied(error)) return { items: [] };
        throw error;
      });
    for (const item of items) {
      const { metadata } = await finalize(deps, item);
      if (!metadata.ownerReferences?.length) await remove(deps, resource, metadata);
    }
  }
  if (!usedFields.includes('release')) return nothingToDo;
  return (await awaitOthers(deps, lease, [], Date.now())) ?? nothingToDo;
}

/** A Job still has our finalizer if its revision was dead-lettered while the command ran. */
async function finalize({ kube, signal }: ReleaseCommandDeps, job: KubeObject) {
  const { namespace = '', name = '' } = job.metadata;
  const patch = toFinalizePatch(job);
  return patch ? kube.mergePatch(jobs, { namespace, name }, patch, { fieldManager, signal }) : job;
}

/** Fails if the object has changed since it was read. */
async function remove(
  { kube, signal }: ReleaseCommandDeps,
  resource: Resource,
  { namespace = '', name = '', uid = '', resourceVersion }: KubeObject['metadata'],
): Promise<void> {
  const preconditions = { uid, ...(resourceVersion !== undefined && { resourceVersion }) };
  await kube.delete(resource, { namespace, name }, { signal, preconditions });
}
