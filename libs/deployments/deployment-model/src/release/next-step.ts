/**
 * Chooses the next step of a release from its record and its Job.
 *
 *     start → resume → wait → record ─┬─ succeeded → end its sidecars → done
 *                                     └─ failed → stop it, if it is active → wait → fail
 *
 * `start` creates the Job suspended, and then records its UID, which needs the lease. Only that Job is
 * ever resumed. So if a paused worker creates a Job late, it never runs.
 */

import { isStuckTerminating, isTerminated, type Job, type Pod } from '@windlass/kube-model';
import {
  expiresEarly,
  type ObservedJob,
  readJobResult,
  resultFinalizer,
  toEndPatch,
  toFinalizePatch,
  toStopPatch,
} from '../jobs/index.ts';
import type { Operation } from '../requests/index.ts';
import type { ReleaseCommandRecord } from './record.ts';

/** The codes are public, as `error.code` of a request. */
export type ReleaseCommandFailure = {
  readonly code: 'release-failed' | 'release-stopped' | 'release-paused';
  readonly message: string;
};

export type ReleaseCommandState = {
  readonly record: ReleaseCommandRecord | null;
  /** The first rollback, deletion or unadoption that is queued behind the revision. */
  readonly stoppedBy: { readonly revision: number; readonly operation: Operation } | null;
  readonly nowMs: number;
};

export type ReleaseCommandStep =
  | { readonly kind: 'start' }
  | { readonly kind: 'done' }
  | { readonly kind: 'delete'; readonly job: Job }
  /** `patch` is a merge patch for the Job. It is sent after the record is stored. */
  | { readonly kind: 'wait'; readonly patch?: object }
  | { readonly kind: 'record'; readonly record: ReleaseCommandRecord; readonly patch?: object }
  | { readonly kind: 'fail'; readonly error: ReleaseCommandFailure };

/** Why a release has failed. */
type Cause = Pick<ReleaseCommandRecord, 'reason' | 'message' | 'missingSecret'> & {
  readonly exitCode?: number | null;
};

/** Ending an injected sidecar deletes the pod. Until then, a waiting client can read the log. */
const logKeptSeconds = 30;

/** A termination message that doesn't look like a version isn't stored: it may be anything. */
const versionPattern = /^[\w.+-]{1,64}$/;

const jobDeleted: Cause = { reason: 'JobDeleted', message: 'failed, because its Job was deleted' };
const jobSuspended: Cause = { reason: 'Suspended', message: 'was suspended outside of Windlass' };

const stopNames: Readonly<Record<string, string>> = { DELETE: 'deletion', UNADOPT: 'unadoption' };

/** @param found the Job with the record's name */
export function nextReleaseCommandStep(
  state: ReleaseCommandState,
  found: ObservedJob | undefined,
): ReleaseCommandStep {
  const { record } = state;
  if (!record?.uid) {
    const stop = findStop(state);
    return stop === null ? { kind: 'start' } : toFailStep(stop);
  }
  // A Job with another UID only has the same name.
  const own = found?.job.metadata.uid === record.uid ? found : undefined;
  if (record.status === 'running') return nextStepWhileRunning(state, record, own);

  // The result is stored, so the finalizer no longer has to keep the Job.
  const patch = own === undefined ? null : toFinalizePatch(own.job);
  if (patch !== null) return { kind: 'record', record, patch };
  return record.status === 'succeeded' ? { kind: 'done' } : nextStepAfterFailure(record, own);
}

/** Null unless a later revision stops the release. */
function findStop({ stoppedBy }: ReleaseCommandState): Cause | null {
  if (stoppedBy === null) return null;
  const name = stopNames[stoppedBy.operation] ?? 'rollback';
  return {
    reason: 'Stopped',
    message: `was stopped by the ${name} in revision ${stoppedBy.revision}`,
  };
}

function nextStepWhileRunning(
  state: ReleaseCommandState,
  record: ReleaseCommandRecord,
  own: ObservedJob | undefined,
): ReleaseCommandStep {
  if (own === undefined) return recordFailure(record, jobDeleted);
  const { job, result } = own;
  if (job.metadata.deletionTimestamp && result.active) return recordFailure(record, jobDeleted);
  if (result.state === 'failed') {
    const { exitCode, reason, message, missingSecret } = result;
    return recordFailure(record, { exitCode, reason, message, missingSecret });
  }
  if (result.state === 'succeeded') return recordSuccess(record, own, state.nowMs);

  const stop = findStop(state);
  if (stop !== null) return recordFailure(record, stop);
  if (!job.spec?.suspend) return { kind: 'wait' };
  // If somebody else has suspended the Job after its start, resuming it would run the command again.
  const isAsCreated = job.metadata.generation === 1;
  return isAsCreated
    ? { kind: 'wait', patch: toResumePatch(job) }
    : recordFailure(record, jobSuspended);
}

/** The revision only fails when its command can no longer run. Until then, this stops the Job. */
function nextStepAfterFailure(
  record: ReleaseCommandRecord,
  own: ObservedJob | undefined,
): ReleaseCommandStep {
  if (own === undefined) return toFailStep(record);
  const { job, result } = own;
  // A pod on a lost node is never reported as ended.
  const hasEnded = !result.active || result.reason === 'PodLost';
  if (hasEnded || job.metadata.deletionTimestamp) return toFailStep(record);
  if (job.spec?.suspend) return { kind: 'delete', job };
  const hasStopPatch = job.spec?.activeDeadlineSeconds === 1;
  if (hasStopPatch) return { kind: 'wait' };
  return { kind: 'wait', patch: toStopPatch(record.message ?? 'was stopped') };
}

/** A failure is recorded before the Job is stopped, which removes its pod, and with it the cause. */
function recordFailure(record: ReleaseCommandRecord, cause: Cause): ReleaseCommandStep {
  return { kind: 'record', record: { ...record, ...cause, status: 'failed' } };
}

/** Also ends the injected sidecars, if there are any, after `logKeptSeconds`. */
function recordSuccess(
  record: ReleaseCommandRecord,
  own: ObservedJob,
  nowMs: number,
): ReleaseCommandStep {
  const { exitCode, terminationMessage } = own.result;
  const text = terminationMessage?.trim() ?? '';
  const schemaVersion = versionPattern.test(text) ? text : null;
  const succeeded = { ...record, status: 'succeeded', exitCode, schemaVersion } as const;
  const endPatch = toEndPatch(own);
  if (endPatch === null) return { kind: 'record', record: succeeded };
  // The deadline of a Job counts from its start.
  const spec = { activeDeadlineSeconds: getAgeSeconds(own.job, nowMs) + logKeptSeconds };
  return { kind: 'record', record: succeeded, patch: { ...endPatch, spec } };
}

/** Zero if the Job has no start time, or one in the future. */
function getAgeSeconds(job: Job, nowMs: number): number {
  const startMs = Date.parse(job.status?.startTime ?? '');
  if (Number.isNaN(startMs)) return 0;
  return Math.max(Math.ceil((nowMs - startMs) / 1_000), 0);
}

/** A merge patch that starts a suspended Job, and adds our finalizer if the Job needs it. */
function toResumePatch(job: Job): object {
  const { resourceVersion, finalizers = [] } = job.metadata;
  const metadata = expiresEarly(job)
    ? { resourceVersion, finalizers: [...finalizers, resultFinalizer] }
    : { resourceVersion };
  return { metadata, spec: { suspend: false } };
}

function toFailStep({ reason, message }: Cause): ReleaseCommandStep {
  const code = reason === 'Stopped' ? 'release-stopped' : 'release-failed';
  const text = `The release ${(message ?? 'failed').replace(/\.$/, '')}. The change was not applied.`;
  return { kind: 'fail', error: { code, message: text } };
}

/**
 * The name of a Job or pod whose command runs, or may still start. Pods can outlive their Job.
 *
 * @param main the name of the main container
 */
export function findActiveReleaseCommand(
  { jobs, pods }: { readonly jobs: readonly Job[]; readonly pods: readonly Pod[] },
  main: string,
  nowMs: number,
): string | undefined {
  const hasExited = ({ status }: Pod) =>
    status?.containerStatuses?.some(({ name, state }) => name === main && state?.terminated);
  const live = pods.filter((pod) => !isStuckTerminating(pod, nowMs));
  const isActive = (job: Job) =>
    !job.spec?.suspend && !job.status?.failed && readJobResult(job, live, nowMs).active;
  const active = jobs.find(isActive) ?? live.find((pod) => !isTerminated(pod) && !hasExited(pod));
  return active?.metadata.name;
}
