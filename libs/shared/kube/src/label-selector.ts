import type { LabelSelector } from '@windlass/kube-types';

/** Selects the objects that have all these labels. */
function formatLabels(labels: Readonly<Record<string, string>>): string {
  return Object.entries(labels)
    .map(([name, value]) => `${name}=${value}`)
    .join();
}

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
  return [formatLabels(matchLabels), ...expressions].filter((part) => part !== '').join();
}
