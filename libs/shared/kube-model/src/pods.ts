/** Facts about a single pod. */
import type { ObjectCondition, Pod } from './objects.ts';

/** A working node confirms within seconds that a pod has stopped. */
const confirmationMsMax = 60_000;

export function findPodCondition(pod: Pod, type: string): ObjectCondition | undefined {
  return pod.status?.conditions?.find((condition) => condition.type === type);
}

/**
 * True if the pod has ended, and will never run again. Kubernetes keeps such a pod until it is
 * deleted or garbage-collected.
 */
export function isTerminated({ status }: Pod): boolean {
  return status?.phase === 'Failed' || status?.phase === 'Succeeded';
}

/** True if the pod was deleted, and its node is late in confirming that the pod has stopped. */
export function isStuckTerminating(pod: Pod, nowMs: number): boolean {
  const { deletionTimestamp } = pod.metadata;
  if (deletionTimestamp === undefined || isTerminated(pod)) return false;
  // Despite its name, this field is the end of the grace period, not the time of the deletion.
  const gracePeriodEndMs = Date.parse(deletionTimestamp);
  return nowMs > gracePeriodEndMs + confirmationMsMax;
}

/** The names of the PersistentVolumeClaims that the pod uses. */
export function listMountedVolumeClaims({ spec }: Pod): string[] {
  const volumes = spec?.volumes ?? [];
  return volumes
    .map((volume) => volume.persistentVolumeClaim?.claimName)
    .filter((name) => name !== undefined);
}
