/**
 * Evaluates a NetworkPolicy, because the tests' cluster has no network. Source:
 * https://kubernetes.io/docs/concepts/services-networking/network-policies/
 */
import { assert } from '@windlass/base';
import type { LabelSelector } from '@windlass/kube-model';
import type { Manifest } from './manifest.ts';

type Labels = Readonly<Record<string, string>>;

/** Whether a pod without labels in this namespace can connect. Ignores ports and address ranges. */
export function admitsNamespace(policy: Manifest, namespace: Manifest['metadata']): boolean {
  const labels = { ...namespace.labels, 'kubernetes.io/metadata.name': namespace.name };
  return (policy.spec?.ingress ?? []).some(({ from = [] }) => {
    if (from.length === 0) return true;
    return from.some(({ ipBlock, namespaceSelector, podSelector = {} }) => {
      if (ipBlock !== undefined || !matchesSelector(podSelector, {})) return false;
      if (namespaceSelector === undefined) return namespace.name === policy.metadata.namespace;
      return matchesSelector(namespaceSelector, labels);
    });
  });
}

function matchesSelector(selector: LabelSelector, labels: Labels): boolean {
  const { matchLabels = {}, matchExpressions = [] } = selector;
  const hasLabels = Object.entries(matchLabels).every(([key, value]) => labels[key] === value);
  const meetsExpressions = matchExpressions.every(({ key, operator, values = [] }) => {
    const value = labels[key];
    if (operator === 'DoesNotExist') return value === undefined;
    assert(operator === 'NotIn', 'the charts only use DoesNotExist and NotIn');
    return value === undefined || !values.includes(value);
  });
  return hasLabels && meetsExpressions;
}
