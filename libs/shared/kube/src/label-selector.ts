import type { LabelSelector } from '@windlass/kube-model';

/** The selector of an object, such as a Deployment, in the form that lists take. */
export function formatSelector({
  matchLabels = {},
  matchExpressions = [],
}: LabelSelector = {}): string {
  const expressions = matchExpressions.map(({ key, operator, values = [] }) => {
    if (operator === 'Exists') return key;
    if (operator === 'DoesNotExist') return `!${key}`;
    return `${key} ${operator.toLowerCase()} (${values.join()})`;
  });
  const labels = Object.entries(matchLabels).map(([name, value]) => `${name}=${value}`);
  return [...labels, ...expressions].join();
}
