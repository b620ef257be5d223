/** The requests about release Jobs that both a release and a deletion need. */

import {
  containerName,
  findActiveReleaseCommand,
  formatJobSelector,
  toFinalizePatch,
} from '@windlass/deployment-model';
import type { LeasedRevision, RevisionQueue } from '@windlass/deployment-store';
import { fieldManager, jobs, type KubeClient, pods, type Resource } from '@windlass/kube';
import type { Job, KubeObject } from '@windlass/kube-model';
import { type AttemptOutcome, FailureCode } from './outcome.ts';

export type ReleaseCommandDeps = {
  readonly kube: KubeClient;
  readonly signal: AbortSignal;
  readonly revisions: Pick<RevisionQueue, 'readReleaseCommand' | 'recordReleaseCommand'>;
};

export type JobDeps = Pick<ReleaseCommandDeps, 'kube' | 'signal'>;

/**
 * Two release commands of a deployment must never run at the same time.
 *
 * @returns an outcome that retries later, if one of these Jobs or a release pod is still active
 */
export async function checkEarlierReleases(
  { kube, signal }: JobDeps,
  lease: LeasedRevision,
  earlierJobs: readonly Job[],
  nowMs: number,
): Promise<AttemptOutcome | null> {
  const labelSelector = formatJobSelector(lease.request, 'release');
  const { items } = await kube.listAll(pods, { namespace: lease.namespace, labelSelector, signal });
  const name = findActiveReleaseCommand(
    { jobs: earlierJobs, pods: items },
    containerName(lease),
    nowMs,
  );
  if (name === undefined) return null;
  const message = `Waiting for the earlier release ${name} to end.`;
  const error = { code: FailureCode.ReleaseRunning, message };
  return { kind: 'transient', error, retryAfterMs: null, counts: false };
}

/**
 * A Job still has our finalizer if its revision was dead-lettered while the command ran.
 *
 * @returns the newest version of the object
 */
export async function removeFinalizer(
  { kube, signal }: JobDeps,
  job: KubeObject,
): Promise<KubeObject> {
  const patch = toFinalizePatch(job);
  if (patch === null) return job;
  const { namespace = '', name = '' } = job.metadata;
  return kube.mergePatch(jobs, { namespace, name }, patch, { fieldManager, signal });
}

/** Fails if the object has been replaced, or no longer has the resource version, if one is given. */
export async function deleteUnchanged(
  { kube, signal }: JobDeps,
  resource: Resource,
  { namespace = '', name = '', uid = '', resourceVersion }: KubeObject['metadata'],
): Promise<void> {
  const preconditions = { uid, ...(resourceVersion !== undefined && { resourceVersion }) };
  await kube.delete(resource, { namespace, name }, { signal, preconditions });
}
