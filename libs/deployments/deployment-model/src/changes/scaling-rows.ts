/** The autoscaler and the disruption budget of a deployment. */

import type { HorizontalPodAutoscaler, PodDisruptionBudget } from '@windlass/kube-model';
import { objectName, toMetadata } from '../spec/index.ts';
import type { DependentRow } from './objects.ts';

export const autoscalerRow: DependentRow<HorizontalPodAutoscaler> = {
  kind: 'HorizontalPodAutoscaler',
  field: 'autoscale',
  isAuxiliary: true,
  render(spec, identity) {
    if (spec.autoscale === undefined) return [];
    const { min: minReplicas, max: maxReplicas, cpu } = spec.autoscale;
    const name = objectName(identity);
    const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name };
    const resource = { name: 'cpu', target: { type: 'Utilization', averageUtilization: cpu } };
    const metrics = [{ type: 'Resource', resource }];
    const metadata = toMetadata(spec, identity);
    return [{ metadata, spec: { scaleTargetRef, minReplicas, maxReplicas, metrics } }];
  },
  // A spec can only set the CPU target, so keep the metrics that others have added.
  keep({ spec, ...manifest }, live) {
    const theirs = live.spec?.metrics?.filter(({ resource }) => resource?.name !== 'cpu') ?? [];
    const metrics = [...(spec?.metrics ?? []), ...theirs];
    return { ...manifest, ...(spec && { spec: { ...spec, metrics } }) };
  },
  isRival: ({ spec }, { metadata }) =>
    spec?.scaleTargetRef.kind === 'Deployment' && spec.scaleTargetRef.name === metadata.name,
};

export const budgetRow: DependentRow<PodDisruptionBudget> = {
  kind: 'PodDisruptionBudget',
  field: 'disruptionBudget',
  isAuxiliary: true,
  render(spec, identity, deployment) {
    if (spec.disruptionBudget === undefined) return [];
    const selector = deployment.spec?.selector ?? {};
    // Otherwise, pods that crash would keep their nodes from draining.
    const budget = { ...spec.disruptionBudget, unhealthyPodEvictionPolicy: 'AlwaysAllow' };
    return [{ metadata: toMetadata(spec, identity), spec: { ...budget, selector } }];
  },
  // A budget can't have both limits.
  toNamed: ({ spec }, named) =>
    named['disruptionBudget']
      ? { minAvailable: null, maxUnavailable: null, ...spec, selector: null }
      : {},
  // Kubernetes never evicts a pod that has two budgets.
  isRival({ spec }, deployment) {
    const labels = new Map(Object.entries(deployment.spec?.template.metadata?.labels ?? {}));
    const { matchLabels = {}, matchExpressions = [] } = spec?.selector ?? {};
    const matches = matchExpressions.map(({ key, operator, values }) => {
      const isFound = values?.some((value) => labels.get(key) === value) ?? labels.has(key);
      return isFound === (operator === 'In' || operator === 'Exists');
    });
    const hasLabels = Object.entries(matchLabels).every(
      ([key, value]) => labels.get(key) === value,
    );
    return spec?.selector !== undefined && hasLabels && matches.every(Boolean);
  },
};
