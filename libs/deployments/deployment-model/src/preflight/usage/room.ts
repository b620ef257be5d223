/** What the namespace's ResourceQuotas have left for a change. */
import {
  assumeUsed,
  isTerminated,
  multiplyAmounts,
  type Pod,
  type QuotaAmounts,
  type ResourceQuota,
  sumAmounts,
  toPodAmounts,
} from '@windlass/kube-model';
import type { Surroundings } from '../types.ts';

export type Room = {
  /** Empty if they are unknown. */
  readonly quotas: readonly ResourceQuota[];
  /** What each of the Deployment's pods counts towards them. */
  readonly livePods: readonly QuotaAmounts[];
};

/** A quota still counts the pods that an earlier change is stopping, but they only delay new ones. */
export function toRoom({ quotas = [], pods = [], namespacePods = [] }: Surroundings): Room {
  const stopping = sumAmounts(listCounted(namespacePods.filter(isStopping)));
  return {
    quotas: quotas.map((quota) => assumeUsed(quota, multiplyAmounts(stopping, -1))),
    livePods: listCounted(pods.filter((pod) => !isStopping(pod))),
  };
}

function listCounted(pods: readonly Pod[]): QuotaAmounts[] {
  return pods.filter((pod) => !isTerminated(pod)).map(({ spec }) => toPodAmounts(spec));
}

function isStopping({ metadata }: Pod): boolean {
  return metadata.deletionTimestamp !== undefined;
}
