/**
 * Chooses the next step of a release from its record and its Job.
 *
 *     start → resume → wait → record ─┬─ succeeded → end its sidecars → done
 *                                     └─ failed → stop it, if it is active → wait → fail
 *
 * `start` creates the Job suspended, and then records its UID, which needs the lease. Only that Job is
 * ever resumed. So if a paused worker creates a Job late, it never runs.
 */

import {
  isStuckTerminating,
  isTerminated,
  type Job,
  type KubeObject,
  type Pod,
} from '@windlass/kube-model';
import {
  keptSeconds,
  type ObservedJob,
  readJobResult,
  toEndPatch,
  toStopPatch,
} from '../jobs/index.ts';
import type { ReleaseCommandRecord } from './record.ts';

/** The codes are public, as `error.code` of a request. */
export type ReleaseCommandFailure = {
  readonly code: 'release-failed' | 'release-stopped' | 'release-paused';
  readonly message: string;
};

export type ReleaseCommandState = {
  readonly record: ReleaseCommandRecord | null;
  /** The first rollback, deletion or unadoption that is queued behind the revision. */
  readonly stoppedBy: { readonly revision: number; readonly operation: string } | null;
  readonly nowMs: number;
};

export type ReleaseCommandStep =
  | { readonly kind: 'start' | 'done' }
  | { readonly kind: 'delete'; readonly job: Job }
  /** `patch` is a merge patch for the Job. It is sent after the record is stored. */
  | { readonly kind: 'wait'; readonly patch?: object }
  | { readonly kind: 'record'; readonly record: ReleaseCommandRecord; readonly patch?: object }
  | { readonly kind: 'fail'; readonly error: ReleaseCommandFailure };

/** Ending an injected sidecar deletes the pod. Until then, a waiting client can read the log. */
const logKeptSeconds = 30;

/** A termination message that doesn't look like a version isn't stored: it may be anything. */
const versionPattern = /^[\w.+-]{1,64}$/;

/** Keeps a Job until its result is stored. Only set if a webhook has shortened the Job's life. */
const resultFinalizer = 'windlass.dev/result';

const stopNames: Readonly<Record<string, string>> = { DELETE: 'deletion', UNADOPT: 'unadoption' };

/** @param found the Job with the record's name */
export function nextReleaseCommandStep(
  state: ReleaseCommandState,
  found: ObservedJob | undefined,
): ReleaseCommandStep {
  const { record, stoppedBy, nowMs } = state;
  const stop = stoppedBy && {
    reason: 'Stopped',
    message: `was stopped by the ${stopNames[stoppedBy.operation] ?? 'rollback'} in revision ${stoppedBy.revision}`,
  };
  if (!record?.uid) return stop === null ? { kind: 'start' } : toFailStep(stop);
  const own = found?.job.metadata.uid === record.uid ? found : undefined;
  const patch = own && record.status !== 'running' && toFinalizePatch(own.job);
  if (patch) return { kind: 'record', record, patch };
  if (record.status === 'succeeded') return { kind: 'done' };
  if (record.status === 'failed') {
    // A pod on a lost node is never reported as ended.
    if (!own?.result.active || own.result.reason === 'PodLost') return toFailStep(record);
    if (own.job.metadata.deletionTimestamp) return toFailStep(record);
    if (own.job.spec?.suspend) return { kind: 'delete', job: own.job };
    if (own.job.spec?.activeDeadlineSeconds === 1) return { kind: 'wait' };
    return { kind: 'wait', patch: toStopPatch(record.message ?? 'was stopped') };
  }
  // Record a failure before the Job is stopped, which removes its pod, and with it the cause.
  const recordFailure = (cause: Partial<ReleaseCommandRecord>): ReleaseCommandStep => ({
    kind: 'record',
    record: { ...record, ...cause, status: 'failed' },
  });
  if (own === undefined || (own.job.metadata.deletionTimestamp && own.result.active))
    return recordFailure({ reason: 'JobDeleted', message: 'failed, because its Job was deleted' });
  const { job, result } = own;
  const { exitCode, reason, message } = result;
  if (result.state === 'failed') return recordFailure({ exitCode, reason, message });
  if (result.state === 'succeeded') {
    const schemaVersion = versionPattern.exec(result.terminationMessage?.trim() ?? '')?.[0] ?? null;
    const end = toEndPatch(own);
    const ageSeconds = Math.ceil((nowMs - Date.parse(job.status?.startTime ?? '')) / 1_000) || 0;
    const spec = { activeDeadlineSeconds: Math.max(ageSeconds, 0) + logKeptSeconds };
    const succeeded = { ...record, status: 'succeeded', exitCode, schemaVersion } as const;
    return { kind: 'record', record: succeeded, ...(end && { patch: { ...end, spec } }) };
  }
  if (stop !== null) return recordFailure(stop);
  if (!job.spec?.suspend) return { kind: 'wait' };
  const { generation, resourceVersion, finalizers = [] } = job.metadata;
  const expiresEarly = (job.spec.ttlSecondsAfterFinished ?? keptSeconds) < keptSeconds;
  const held = expiresEarly && { finalizers: [...finalizers, resultFinalizer] };
  const resume = { metadata: { resourceVersion, ...held }, spec: { suspend: false } };
  // After a suspension by somebody else, the command would run again.
  if (generation === 1) return { kind: 'wait', patch: resume };
  return recordFailure({ reason: 'Suspended', message: 'was suspended outside of Windlass' });
}

/** A merge patch that removes our finalizer. Null if there is none. */
export function toFinalizePatch({ metadata: { resourceVersion, finalizers: all } }: KubeObject) {
  const finalizers = all?.filter((name) => name !== resultFinalizer);
  return all?.includes(resultFinalizer) ? { metadata: { resourceVersion, finalizers } } : null;
}

function toFailStep({
  reason,
  message,
}: Pick<ReleaseCommandRecord, 'reason' | 'message'>): ReleaseCommandStep {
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
  return (jobs.find(isActive) ?? live.find((pod) => !isTerminated(pod) && !hasExited(pod)))
    ?.metadata.name;
}
