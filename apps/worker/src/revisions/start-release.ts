/**
 * The first step of a release: records the start, creates the Job suspended, and records the Job's
 * UID. Both records need the lease, and a later step only resumes the Job with that UID. So if a
 * worker creates a Job after it has lost the lease, that Job only runs if the new holder records it.
 */

import { expireJob, makeRoomForJob } from '@windlass/deployment-cluster';
import {
  jobLabelNames,
  type ObservedJob,
  planReleaseCommand,
  type ReleaseCommandRecord,
  type ReleaseCommandState,
  readOwnership,
  selectorLabels,
  toReleaseCommandRecord,
} from '@windlass/deployment-model';
import type { LeasedRevision } from '@windlass/deployment-store';
import { fieldManager, formatSelector, jobs } from '@windlass/kube';
import type { Job } from '@windlass/kube-model';
import { type AttemptOutcome, nothingToDo } from './outcome.ts';
import type { Planned } from './prepare-change.ts';
import {
  checkEarlierReleases,
  deleteUnchanged,
  type JobDeps,
  type ReleaseCommandDeps,
  removeFinalizer,
} from './release-jobs.ts';
import { type SendDeps, sendCall } from './send-call.ts';
import { sendDryRuns } from './send-calls.ts';

export type ObservedRelease = {
  readonly state: ReleaseCommandState;
  /** The name that its Job has, or will have. */
  readonly jobName: string;
  /** The Job with this name, if it exists. */
  readonly found: ObservedJob | undefined;
};

/** Reads the cluster, and plans and checks the whole change. See `prepareChange`. */
export type Prepare = () => Promise<Planned | AttemptOutcome>;

/** As many Jobs as a CronJob keeps. Finished Jobs count towards quotas, which CronJobs need too. */
const keptJobsMax = 3;

/** @returns null once the Job exists and its UID is recorded */
export async function startRelease(
  deps: ReleaseCommandDeps & SendDeps,
  lease: LeasedRevision,
  release: ObservedRelease,
  prepare: Prepare,
): Promise<AttemptOutcome | null> {
  const { kube, revisions, signal } = deps;
  const { state, jobName, found } = release;
  const record = state.record ?? toReleaseCommandRecord(jobName, lease.spec, getStartMs(release));
  // An earlier attempt has created the Job, but hasn't recorded its UID.
  if (found !== undefined) return recordJob(deps, lease, record, found.job);

  const planned = await prepare();
  if (planned.kind !== 'planned') return planned;
  const manifest = planReleaseCommand(planned.change, planned.state, planned.calls, jobName);
  if (!manifest.ok) return { kind: 'permanent', error: manifest.error };

  // No migration runs for a change that Kubernetes rejects.
  await sendDryRuns(deps, planned, planned.calls);
  await makeRoomForJob(kube, manifest.value, { signal });
  const earlierJobs = await listReleaseJobs(deps, lease);
  const blocked = await checkEarlierReleases(deps, lease, earlierJobs, state.nowMs);
  if (blocked !== null) return blocked;

  const holdsLease = await revisions.recordReleaseCommand(lease, record);
  if (!holdsLease) return nothingToDo;
  await cleanUpEarlierJobs(deps, lease, earlierJobs);
  const interrupted = await sendEarlyCalls(deps, planned);
  if (interrupted !== null) return interrupted;
  const job = await kube.create(jobs, manifest.value, { fieldManager, signal });
  return recordJob(deps, lease, record, job);
}

/** When the Job was created. Without a Job, the release starts now. */
function getStartMs({ found, state }: ObservedRelease): number {
  const createdMs = Date.parse(found?.job.metadata.creationTimestamp ?? '');
  return Number.isNaN(createdMs) ? state.nowMs : createdMs;
}

/**
 * Selects by the deployment's name instead of its request, because a restore of PostgreSQL can lose
 * the request of a release that still runs.
 */
async function listReleaseJobs(
  { kube, signal }: JobDeps,
  lease: LeasedRevision,
): Promise<readonly Job[]> {
  const matchLabels = { ...selectorLabels(lease), [jobLabelNames.type]: 'release' };
  const labelSelector = formatSelector({ matchLabels });
  const { items } = await kube.listAll(jobs, { namespace: lease.namespace, labelSelector, signal });
  return items;
}

async function cleanUpEarlierJobs(
  deps: JobDeps,
  lease: LeasedRevision,
  earlierJobs: readonly Job[],
): Promise<void> {
  // A paused worker could still resume the suspended Job of an earlier revision.
  for (const { metadata, spec } of earlierJobs) {
    const isOwn = metadata.labels?.[jobLabelNames.request] === lease.request;
    if (isOwn && spec?.suspend) await deleteUnchanged(deps, jobs, metadata);
  }
  for (const job of earlierJobs) await removeFinalizer(deps, job);

  const newestFirst = earlierJobs.toSorted(
    (a, b) => readOwnership(b.metadata).revision - readOwnership(a.metadata).revision,
  );
  // The new Job is one of those that are kept.
  const surplus = newestFirst.slice(keptJobsMax - 1);
  for (const job of surplus) await expireJob(deps.kube, job, { signal: deps.signal });
}

/**
 * Writes the objects that the Job's pod needs, such as the ConfigMap of `files`.
 *
 * @returns null unless the lease is lost
 */
async function sendEarlyCalls(
  deps: SendDeps,
  { change, state, calls }: Planned,
): Promise<AttemptOutcome | null> {
  const target = { identity: change.identity, owner: state.deployment };
  for (const call of calls.filter(({ isEarly }) => isEarly)) {
    const result = await sendCall(deps, call, target);
    if (result.kind === 'lease-lost') return nothingToDo;
  }
  return null;
}

/** Records the Job's UID, which allows the Job to run. @returns null unless the lease is lost */
async function recordJob(
  deps: ReleaseCommandDeps,
  lease: LeasedRevision,
  record: ReleaseCommandRecord,
  job: Job,
): Promise<AttemptOutcome | null> {
  const { uid = '' } = job.metadata;
  const holdsLease = await deps.revisions.recordReleaseCommand(lease, { ...record, uid });
  if (holdsLease) return null;

  // Delete the Job, unless the new holder of the lease has recorded it, or still can.
  const current = await deps.revisions.readReleaseCommand(lease);
  const mayBeUsed = current.record?.uid ? current.record.uid === uid : current.isOpen;
  if (!mayBeUsed && job.spec?.suspend) {
    await deleteUnchanged(deps, jobs, { namespace: lease.namespace, name: record.job, uid });
  }
  return nothingToDo;
}
