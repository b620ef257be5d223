/**
 * Nobody can change a selector, and Kubernetes rejects pods that don't match it. This only matters after an
 * adoption: Deployments that we create select by labels that a spec can't have.
 */

import type { SpecProblem } from '@windlass/base';
import type { Deployment } from '@windlass/kube-types';
import { type Adopted, type DeploymentSpec, memberPath } from '../spec/index.ts';

export function readSelectorLabels({ spec }: Deployment): Adopted['selectorLabels'] {
  const { matchLabels = {}, matchExpressions = [] } = spec?.selector ?? {};
  const keys = [...Object.keys(matchLabels), ...matchExpressions.map(({ key }) => key)];
  const labels = new Map(Object.entries(spec?.template?.metadata?.labels ?? {}));
  return Object.fromEntries(keys.map((key) => [key, labels.get(key) ?? null]));
}

/** A spec may leave these labels out: they stay on the pods. */
export function checkSelectorLabels(
  { selectorLabels }: Adopted,
  { labels = {} }: DeploymentSpec,
): readonly SpecProblem[] {
  return Object.entries(selectorLabels)
    .filter(([key, value]) => Object.hasOwn(labels, key) && labels[key] !== value)
    .map(([key, value]) => {
      const rule = value === null ? 'must not be set' : `must stay "${value}"`;
      const message = `${rule}, because the selector of the adopted Deployment uses it`;
      return { field: memberPath('labels', key), message };
    });
}
