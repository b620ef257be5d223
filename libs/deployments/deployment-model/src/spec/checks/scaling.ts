/** The autoscaler and the disruption budget. */

import type { SpecProblem } from '@windlass/base';
import { parseQuantityNanos } from '@windlass/kube-model';
import { listOtherContainers } from '../../pod/index.ts';
import { exactlyOneProblem } from '../spec-problem.ts';
import type { DeploymentSpec } from '../types.ts';

export function autoscaleProblems(spec: DeploymentSpec): readonly SpecProblem[] {
  if (spec.autoscale === undefined) return [];
  const { min, max } = spec.autoscale;
  const message = 'must be above 0 with autoscale, whose cpu is a percentage of it';
  const problems = listMissingCpuRequests(spec).map((field) => ({ field, message }));
  const tooLow = { field: 'autoscale.max', message: `must be at least min (${min})`, limit: min };
  return max < min ? [tooLow, ...problems] : problems;
}

/** An autoscaler needs the request of the pod, or of every container that keeps running. */
export function listMissingCpuRequests(spec: DeploymentSpec): readonly string[] {
  if (hasRequest(spec.podResources)) return [];
  const others = listOtherContainers(spec).filter(
    ({ field, container }) => !field.startsWith('init') || container.restartPolicy === 'Always',
  );
  return [{ field: '', container: spec }, ...others]
    .filter(({ container }) => !hasRequest(container.resources))
    .map(({ field }) => `${field && `${field}.`}resources.requests.cpu`);
}

/** The limit is the default of the request. */
function hasRequest({ requests, limits }: DeploymentSpec['resources'] = {}): boolean {
  return (parseQuantityNanos(String(requests?.['cpu'] ?? limits?.['cpu'])) ?? 0) > 0;
}

export function budgetProblems({ disruptionBudget }: DeploymentSpec): readonly SpecProblem[] {
  const field = 'disruptionBudget.maxUnavailable';
  const text = String(disruptionBudget?.maxUnavailable ?? 1);
  const value = Number.parseInt(text, 10);
  if (value < 1)
    return [{ field, message: 'must be at least 1 or 1%, so that nodes can drain', limit: 1 }];
  const isOver = text.endsWith('%') && value > 100;
  return isOver ? [{ field, message: 'must be at most 100%', limit: '100%' }] : [];
}

/** A budget must allow one eviction, even at the lowest number of pods. */
export function drainProblems({
  disruptionBudget: budget,
  autoscale,
  replicas,
}: DeploymentSpec): readonly SpecProblem[] {
  if (budget === undefined) return [];
  const { minAvailable = 0 } = budget;
  const pods = autoscale?.min ?? replicas;
  // Kubernetes rounds a percentage up.
  const needed =
    typeof minAvailable === 'number'
      ? minAvailable
      : Math.ceil((Number.parseInt(minAvailable, 10) * pods) / 100);
  const message = `must be fewer pods than ${autoscale ? 'autoscale.min' : 'replicas'} (${pods}), so that nodes can drain`;
  if (pods > 0 && needed >= pods)
    return [{ field: 'disruptionBudget.minAvailable', message, limit: pods - 1 }];
  return exactlyOneProblem(budget, ['maxUnavailable', 'minAvailable'], 'disruptionBudget');
}
