/** A webhook can shorten the life of a Job, even to 0 seconds. A finalizer then keeps its result. */
import type { Job, KubeObject } from '@windlass/kube-model';
import { getJobContainer } from './job-result.ts';
import { keptSeconds } from './job-spec.ts';

export const resultFinalizer = 'windlass.dev/result';

/** Twice as long as the command line waits for a run's result during an outage. */
const runResultKeptSeconds = 600;

/** Whether Kubernetes deletes the Job sooner than this after its end. */
export function expiresEarly(job: Job, seconds = keptSeconds): boolean {
  return (job.spec?.ttlSecondsAfterFinished ?? seconds) < seconds;
}

/**
 * The Job of a one-off command, with the finalizer if it needs one. Its pod is deleted anyway, so a
 * failure policy makes Kubernetes copy the exit code to the Job's condition.
 *
 * @param admitted the result of creating the Job as a dry run
 */
export function keepRunResult(job: Job, admitted: Job): Job {
  if (job.spec === undefined || !expiresEarly(admitted, runResultKeptSeconds)) return job;
  const onExitCodes = { containerName: getJobContainer(job) ?? '', operator: 'NotIn', values: [0] };
  return {
    metadata: { ...job.metadata, finalizers: [resultFinalizer] },
    spec: { ...job.spec, podFailurePolicy: { rules: [{ action: 'FailJob', onExitCodes }] } },
  };
}

/** Whether the finalizer has kept the deleted Job of a one-off command for long enough. */
export function hasRunResultExpired({ metadata }: KubeObject, nowMs: number): boolean {
  if (metadata.deletionTimestamp === undefined) return false;
  return nowMs - Date.parse(metadata.deletionTimestamp) >= runResultKeptSeconds * 1_000;
}

/** A merge patch that removes our finalizer. Null if the object doesn't have that finalizer. */
export function toFinalizePatch({ metadata }: KubeObject): object | null {
  const { resourceVersion, finalizers = [] } = metadata;
  if (!finalizers.includes(resultFinalizer)) return null;
  const others = finalizers.filter((name) => name !== resultFinalizer);
  return { metadata: { resourceVersion, finalizers: others } };
}
