/**
 * Predicts whether a database fits its namespace's ResourceQuotas. Kubernetes only rejects the pods
 * and volumes that the operator creates later. The operator then retries forever, and may already
 * have stopped a pod.
 */
import {
  describeQuotaShortage,
  findQuotaShortage,
  parseQuantityNanos,
  type QuotaAmounts,
  type ResourceQuota,
} from '@windlass/kube-model';
import type { DatabaseSpec } from './types.ts';

type Size = Pick<DatabaseSpec, 'replicas' | 'cpu' | 'memory' | 'storage' | 'halted'>;

export type Growth = {
  /** Null if the database has no resource. */
  readonly before: Size | null;
  readonly after: Size;
  /** The sizes of its volume claims. They can outlive the resource, or have grown ahead of it. */
  readonly claimSizes: readonly string[];
  /** The class of its claims, which can have a quota of its own. */
  readonly storageClass?: string | null;
  /** Windlass makes the memory limit equal to the request. An adopted resource can have any limit. */
  readonly limitsMemory?: boolean;
};

/**
 * The reason for the user, or null. Sidecars and quotas with scopes aren't considered.
 *
 * @param previous the size after the earlier steps of `growth`. A step only needs room for what it increases
 */
export function checkResourceQuotas(
  quotas: readonly ResourceQuota[],
  growth: Growth,
  previous: Size | null = growth.before,
): string | null {
  const step = computeQuotaChange({ ...growth, before: previous });
  const increases = Object.entries(computeQuotaChange(growth)).filter(
    ([resource]) => (step[resource] ?? 0n) > 0n,
  );
  const shortage = findQuotaShortage(quotas, Object.fromEntries(increases));
  if (shortage === null) return null;
  return `This would exceed ${describeQuotaShortage(shortage)}. Request less, free up room in the namespace, or ask an admin to raise the quota.`;
}

/** A negative amount is one that the change frees. */
export function computeQuotaChange(growth: Growth): QuotaAmounts {
  const { before, after, claimSizes, storageClass, limitsMemory } = growth;
  const had = sumRequests(before);
  const needed = sumRequests(after);
  const claimed = claimSizes.reduce((sum, size) => sum + toNanos(size), 0n);
  const claims = Math.max(claimSizes.length, before?.replicas ?? 0);
  const pods = needed.pods - had.pods;
  const cpu = needed.cpu - had.cpu;
  const memory = needed.memory - had.memory;
  // A claim that has outlived its replica stays, so only the removal of a replica frees one.
  const removesReplicas = after.replicas < (before?.replicas ?? 0);
  const ofVolumes = (change: bigint) => (removesReplicas || change > 0n ? change : 0n);
  const storage = ofVolumes(needed.storage - (claimed > had.storage ? claimed : had.storage));
  return {
    'requests.storage': storage,
    ...(storageClass && {
      [`${storageClass}.storageclass.storage.k8s.io/requests.storage`]: storage,
    }),
    persistentvolumeclaims: ofVolumes(BigInt(after.replicas - claims) * toNanos('1')),
    pods,
    'count/pods': pods,
    cpu,
    'requests.cpu': cpu,
    memory,
    'requests.memory': memory,
    ...(limitsMemory && { 'limits.memory': memory }),
  };
}

function sumRequests(size: Size | null) {
  if (size === null) return { pods: 0n, cpu: 0n, memory: 0n, storage: 0n };
  const pods = BigInt(size.halted ? 0 : size.replicas);
  return {
    pods: pods * toNanos('1'),
    cpu: pods * toNanos(size.cpu),
    memory: pods * toNanos(size.memory),
    storage: BigInt(size.replicas) * toNanos(size.storage),
  };
}

/** An adopted resource may have no request, which is an empty text. */
function toNanos(quantity: string): bigint {
  return parseQuantityNanos(quantity) ?? 0n;
}
