/** Carries out the steps of a release that `nextReleaseStep` chooses, until it has to wait. */
import { hash } from 'node:crypto';
import {
  containerName,
  findActiveRelease,
  formatJobSelector,
  jobLabelNames,
  nextReleaseStep,
  type ReleaseState,
  selectorLabels,
  toReleaseName,
  toReleaseRecord,
  toStopPatch,
} from '@windlass/deployment-model';
import { type ClaimedRevision, type RevisionQueue, readJobs } from '@windlass/deployment-store';
import {
  configMaps,
  fieldManager,
  formatSelector,
  isDenied,
  type Job,
  jobs,
  type KubeClient,
  type KubeObject,
  pods,
  type Resource,
} from '@windlass/kube';
import { type AttemptOutcome, FailureCode, nothingToDo } from './outcome.ts';

export type ReleaseDeps = {
  readonly kube: KubeClient;
  readonly signal: AbortSignal;
  readonly revisions: Pick<RevisionQueue, 'readRelease' | 'recordRelease' | 'findUsedFields'>;
};

export type Prepared = AttemptOutcome | { readonly kind: 'prepared'; readonly job: Job };

/** Checks the whole change, writes the objects that the pod needs, and returns the Job to create. */
type Prepare = (name: string) => Promise<Prepared>;

/** More than a release takes without waiting. */
const stepsMax = 6;

/** Null once the release has succeeded. */
export async function runRelease(
  deps: ReleaseDeps,
  claim: ClaimedRevision,
  prepare: Prepare,
): Promise<AttemptOutcome | null> {
  const { kube, revisions, signal } = deps;
  const { namespace, request: requestId } = claim;
  for (let steps = 0; steps < stepsMax; steps += 1) {
    const state = await revisions.readRelease(claim);
    const { record, nowMs } = state;
    const name = record?.job ?? chooseName(claim);
    const [found] =
      record?.uid && record.status !== 'succeeded'
        ? await readJobs(kube, { namespace, requestId, name }, nowMs, { signal })
        : [];
    const step = nextReleaseStep(state, found);
    const patch = (body: object) =>
      kube.mergePatch(jobs, { namespace, name }, body, { fieldManager, signal });
    switch (step.kind) {
      case 'start': {
        const stopped = await start(deps, claim, { ...state, name }, prepare);
        if (stopped !== null) return stopped;
        break;
      }
      case 'resume': {
        const { resourceVersion } = step.job.metadata;
        await patch({ metadata: { resourceVersion }, spec: { suspend: false } });
        return { kind: 'waiting' };
      }
      case 'record':
        if (!(await revisions.recordRelease(claim, step.record))) return nothingToDo;
        break;
      case 'stop':
        await patch(toStopPatch(record?.message ?? 'was stopped'));
        return { kind: 'waiting' };
      case 'delete':
        await remove(deps, jobs, step.job.metadata);
        break;
      case 'wait':
        return { kind: 'waiting' };
      case 'fail':
        return { kind: 'permanent', error: step.error };
      case 'done':
        return null;
      default:
        return step satisfies never;
    }
  }
  return { kind: 'waiting' };
}

/** After a restore of PostgreSQL, another change can get the same revision, but not the same time. */
function chooseName(claim: ClaimedRevision): string {
  const digest = hash('sha256', `${claim.request} ${claim.createdAt.getTime()}`);
  return toReleaseName(claim, digest.slice(0, 8));
}

async function start(
  deps: ReleaseDeps,
  claim: ClaimedRevision,
  { record, name, nowMs }: ReleaseState & { readonly name: string },
  prepare: Prepare,
): Promise<AttemptOutcome | null> {
  const { kube, revisions, signal } = deps;
  const { namespace, request } = claim;
  // By name, because a restore of PostgreSQL can lose the request of a release that still runs.
  const matchLabels = { ...selectorLabels(claim), [jobLabelNames.type]: 'release' };
  const labelSelector = formatSelector({ matchLabels });
  const { items } = await kube.listAll(jobs, { namespace, labelSelector, signal });
  let job = items.find(({ metadata }) => metadata.name === name);
  const createdAtMs = Date.parse(job?.metadata.creationTimestamp ?? '') || nowMs;
  const started = record ?? toReleaseRecord(name, claim.spec, createdAtMs);
  if (job === undefined) {
    const blocked = await awaitOthers(deps, claim, items, nowMs);
    if (blocked !== null) return blocked;
    const prepared = await prepare(name);
    if (prepared.kind !== 'prepared') return prepared;
    if (!(await revisions.recordRelease(claim, started))) return nothingToDo;
    // A paused worker could still resume the Job of an earlier revision.
    for (const { metadata, spec } of items) {
      const isOwn = metadata.labels?.[jobLabelNames.request] === request;
      if (isOwn && spec?.suspend) await remove(deps, jobs, metadata);
    }
    job = await kube.create(jobs, prepared.job, { fieldManager, signal });
  }
  const { uid = '' } = job.metadata;
  if (await revisions.recordRelease(claim, { ...started, uid })) return null;
  // The claim is lost. Remove the Job, unless the new holder uses it, or still can.
  const now = await revisions.readRelease(claim);
  const isUsed = now.record?.uid ? now.record.uid === uid : now.isOpen;
  if (!isUsed && job.spec?.suspend) await remove(deps, jobs, { namespace, name, uid });
  return nothingToDo;
}

/** Null if none of these Jobs is active, and no release pod of the deployment. */
async function awaitOthers(
  { kube, signal }: ReleaseDeps,
  claim: ClaimedRevision,
  others: readonly Job[],
  nowMs: number,
): Promise<AttemptOutcome | null> {
  const labelSelector = formatJobSelector(claim.request, 'release');
  const { items } = await kube.listAll(pods, { namespace: claim.namespace, labelSelector, signal });
  const name = findActiveRelease({ jobs: others, pods: items }, containerName(claim), nowMs);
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
  deps: ReleaseDeps,
  claim: ClaimedRevision,
): Promise<AttemptOutcome | null> {
  const { kube, revisions, signal } = deps;
  const used = await revisions.findUsedFields(claim);
  const labelSelector = `${jobLabelNames.request}=${claim.request}`;
  for (const resource of [used.release && jobs, used.files && configMaps]) {
    if (!resource) continue;
    const { items } = await kube
      .listAll<KubeObject>(resource, { namespace: claim.namespace, labelSelector, signal })
      .catch((error: unknown) => {
        // The creation may have failed for lack of this permission.
        if (isDenied(error)) return { items: [] };
        throw error;
      });
    for (const { metadata } of items) {
      if (!metadata.ownerReferences?.length) await remove(deps, resource, metadata);
    }
  }
  return used.release ? awaitOthers(deps, claim, [], Date.now()) : null;
}

/** Fails if the object has changed since it was read. */
async function remove(
  { kube, signal }: ReleaseDeps,
  resource: Resource,
  { namespace = '', name = '', uid = '', resourceVersion }: KubeObject['metadata'],
): Promise<void> {
  const preconditions = { uid, ...(resourceVersion !== undefined && { resourceVersion }) };
  await kube.delete(resource, { namespace, name }, { signal, preconditions });
}
