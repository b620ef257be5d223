import type { Deployment } from '@windlass/kube-types';

/**
 * The labels by which a Deployment selects its pods. A Service can't have expressions, so for these it takes the values
 * of the pod template.
 */
export function podSelector({ spec }: Deployment): Readonly<Record<string, string>> {
  const { matchLabels, matchExpressions = [] } = spec?.selector ?? {};
  const labels = Object.entries(spec?.template?.metadata?.labels ?? {});
  const matched = labels.filter(([name]) => matchExpressions.some(({ key }) => key === name));
  return { ...Object.fromEntries(matched), ...matchLabels };
}
