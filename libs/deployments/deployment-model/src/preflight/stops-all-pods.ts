import type { Deployment } from '@windlass/kube-model';
import { isEquivalent } from '../spec/index.ts';

/** Whether Kubernetes would stop all ready pods without waiting for a new one. */
export function stopsAllPods(live: Deployment | null, next: Deployment): boolean {
  const { readyReplicas = 0, updatedReplicas = 0, replicas: podCount = 0 } = live?.status ?? {};
  const { replicas = 1, paused = false, template } = next.spec ?? {};
  if (readyReplicas === 0 || replicas === 0 || paused) return false;

  const hasOldPods = updatedReplicas < podCount;
  const replacesPods = hasOldPods || !isEquivalent(live?.spec?.template, template, 'template');
  return replacesPods && countUnavailableMax(next) >= replicas;
}

/** The defaults and the rounding are those of Kubernetes' `RollingUpdateDeployment`. */
function countUnavailableMax({ spec }: Deployment): number {
  const { replicas = 1, strategy } = spec ?? {};
  if (strategy?.type === 'Recreate') return replicas;

  const { maxUnavailable = '25%', maxSurge = '25%' } = strategy?.rollingUpdate ?? {};
  const unavailable = Math.floor(toPodCount(maxUnavailable, replicas));
  const surge = Math.ceil(toPodCount(maxSurge, replicas));
  // A rollout that may neither add nor remove a pod removes one.
  return unavailable === 0 && surge === 0 ? 1 : unavailable;
}

function toPodCount(limit: number | string, replicas: number): number {
  if (typeof limit === 'number') return limit;
  return (Number.parseInt(limit, 10) * replicas) / 100;
}
