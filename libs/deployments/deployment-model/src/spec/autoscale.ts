/**
 * The number of replicas of a spec with `autoscale`. Such a spec still stores `replicas`, but only
 * 0 has an effect: it stops the pods, and Kubernetes then turns the autoscaler off.
 */
import type { SpecChange } from './operation-change.ts';
import type { DeploymentSpec } from './types.ts';

/** The most pods that a spec can get. Quotas count this number. */
export function countReplicasMax({ replicas, autoscale }: DeploymentSpec): number {
  return autoscale?.max ?? replicas;
}

/** The nearest number that the autoscaler allows. */
export function clampReplicas({ autoscale }: DeploymentSpec, replicas: number): number {
  if (autoscale === undefined || replicas === 0) return replicas;
  return Math.min(Math.max(replicas, autoscale.min), autoscale.max);
}

/**
 * Completes a change that adds or removes `autoscale`, and doesn't set `replicas`. Adding it starts
 * a stopped deployment, except in a rollback. Removing it stores the number that the pods keep.
 */
export function settleReplicas(
  { spec: last, liveReplicas }: { spec: DeploymentSpec; liveReplicas: number | null },
  change: SpecChange,
): SpecChange {
  const { spec, patch } = change;
  if (patch === null || 'replicas' in patch) return change;
  if (last.autoscale && !spec.autoscale && last.replicas > 0) {
    const replicas = clampReplicas(last, liveReplicas || last.replicas);
    return { spec: { ...spec, replicas }, patch };
  }
  if (last.autoscale || !spec.autoscale || last.replicas > 0 || 'restores' in patch) return change;
  const replicas = spec.autoscale.min;
  return { spec: { ...spec, replicas }, patch: { ...patch, replicas } };
}
