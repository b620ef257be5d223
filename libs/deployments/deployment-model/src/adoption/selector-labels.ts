/**
 * A selector is immutable, and Kubernetes rejects pod templates that don't match it. This only
 * affects adopted Deployments: those that Windlass creates select on reserved labels.
 */

import type { SpecProblem } from '@windlass/base';
import type { Deployment } from '@windlass/kube-model';
import { type Adopted, type DeploymentSpec, memberPath } from '../spec/index.ts';

export function readSelectorLabels({ spec }: Deployment): Adopted['selectorLabels'] {
  const { matchLabels = {}, matchExpressions = [] } = spec?.selector ?? {};
  const keys = [...Object.keys(matchLabels), ...matchExpressions.map(({ key }) => key)];
  const labels = new Map(Object.entries(spec?.template?.metadata?.labels ?? {}));
  return Object.fromEntries(keys.map((key) => [key, labels.get(key) ?? null]));
}

/** A spec can't change the selector's labels. If it omits them, they stay on the pods. */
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
