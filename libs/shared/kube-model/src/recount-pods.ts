/** A quota's controller only notices after a while that a pod is gone. */
import type { Pod, ResourceQuota } from './objects.ts';
import { limitUsed } from './quota.ts';
import { sumAmounts, toPodAmounts } from './quota-amounts.ts';

/** Only pods use these. */
const podResources = [
  'pods',
  'count/pods',
  'cpu',
  'requests.cpu',
  'limits.cpu',
  'memory',
  'requests.memory',
  'limits.memory',
];

/**
 * The quotas with at most what these pods use.
 * @param pods all that count in the quotas' namespace
 */
export function recountPods(
  quotas: readonly ResourceQuota[],
  pods: readonly Pod[],
): ResourceQuota[] {
  const sums = sumAmounts(pods.map(({ spec }) => toPodAmounts(spec)));
  const used = Object.fromEntries(podResources.map((name) => [name, sums[name] ?? 0n]));
  return quotas.map((quota) => limitUsed(quota, used));
}
