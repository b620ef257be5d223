import type { Deployment } from '@windlass/kube-model';
import { isEquivalent } from '../spec/index.ts';

/** Whether Kubernetes would stop all ready pods without waiting for a new one. */
export function stopsAllPods(live: Deployment | null, next: Deployment): boolean {
  const hasReadyPods = (live?.status?.readyReplicas ?? 0) > 0;
  const { replicas = 1 } = next.spec ?? {};
  return hasReadyPods && replacesPods(live, next) && countUnavailableMax(next) >= replicas;
}

/** Whether a rollout starts or continues. */
export function replacesPods(live: Deployment | null, next: Deployment): boolean {
  const { replicas = 1, paused = false, template } = next.spec ?? {};
  if (replicas === 0 || paused) return false;
  return hasOldPods(live) || !isEquivalent(live?.spec?.template, template, 'template');
}

export function hasOldPods(live: Deployment | null): boolean {
  const { updatedReplicas = 0, replicas: podCount = 0 } = live?.status ?? {};
  return updatedReplicas < podCount;
}

/** The defaults and the rounding are those of Kubernetes' `RollingUpdateDeployment`. */
function countUnavailableMax(deployment: Deployment): number {
  const { replicas = 1, strategy } = deployment.spec ?? {};
  if (strategy?.type === 'Recreate') return replicas;

  const { maxUnavailable = '25%' } = strategy?.rollingUpdate ?? {};
  const unavailable = Math.floor(toPodCount(maxUnavailable, replicas));
  // A rollout that may neither add nor remove a pod removes one.
  return unavailable === 0 && countSurgeMax(deployment) === 0 ? 1 : unavailable;
}

export function countSurgeMax({ spec }: Deployment): number {
  const { replicas = 1, strategy } = spec ?? {};
  if (strategy?.type === 'Recreate') return 0;
  return Math.ceil(toPodCount(strategy?.rollingUpdate?.maxSurge ?? '25%', replicas));
}

function toPodCount(limit: number | string, replicas: number): number {
  if (typeof limit === 'number') return limit;
  return (Number.parseInt(limit, 10) * replicas) / 100;
}
