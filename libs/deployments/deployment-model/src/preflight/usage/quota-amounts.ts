/**
 * What pods and claims count towards a ResourceQuota. Admission can add to a pod, for example the
 * defaults of a LimitRange. So the amounts of a template are a lower bound.
 */
import {
  type Container,
  type PersistentVolumeClaim,
  type PodSpec,
  parseQuantityNanos,
  type QuotaAmounts,
} from '@windlass/kube-model';

const oneObject = 10n ** 9n;

/** https://kubernetes.io/docs/concepts/workloads/pods/sidecar-containers/#resource-sharing-within-containers */
export function toPodAmounts(pod: PodSpec | undefined): QuotaAmounts {
  const { containers = [], initContainers = [], volumes = [] } = pod ?? {};
  let sidecars: QuotaAmounts = {};
  let startup: QuotaAmounts = {};
  for (const container of initContainers) {
    const withSidecars = sumAmounts([sidecars, toContainerAmounts(container)]);
    startup = maxAmounts([startup, withSidecars]);
    if (container.restartPolicy === 'Always') sidecars = withSidecars;
  }
  const running = sumAmounts([sidecars, ...containers.map(toContainerAmounts)]);
  const claims = volumes.flatMap(({ ephemeral }) => ephemeral?.volumeClaimTemplate?.spec ?? []);
  return sumAmounts([
    maxAmounts([startup, running]),
    { pods: oneObject, 'count/pods': oneObject },
    ...claims.map((claim) => toClaimAmounts(claim)),
  ]);
}

function toContainerAmounts({ resources: { requests, limits = {} } = {} }: Container) {
  const amounts: Record<string, bigint> = {};
  // A missing request defaults to the limit.
  for (const [name, quantity] of Object.entries({ ...limits, ...requests })) {
    amounts[`requests.${name}`] = toNanos(quantity);
    amounts[name] = toNanos(quantity);
  }
  for (const [name, quantity] of Object.entries(limits))
    amounts[`limits.${name}`] = toNanos(quantity);
  return amounts;
}

export function toClaimAmounts(
  claim: PersistentVolumeClaim['spec'],
  defaultClass?: string,
): QuotaAmounts {
  if (claim === undefined) return {};
  const size = toNanos(claim.resources?.requests?.['storage'] ?? '0');
  const storageClass = claim.storageClassName ?? defaultClass;
  return {
    'requests.storage': size,
    persistentvolumeclaims: oneObject,
    'count/persistentvolumeclaims': oneObject,
    ...(storageClass && {
      [`${storageClass}.storageclass.storage.k8s.io/requests.storage`]: size,
      [`${storageClass}.storageclass.storage.k8s.io/persistentvolumeclaims`]: oneObject,
    }),
  };
}

export function sumAmounts(list: readonly QuotaAmounts[]): QuotaAmounts {
  return combine(list, (left, right) => left + right);
}

/** For each resource, the largest amount. It is never negative. */
export function maxAmounts(list: readonly QuotaAmounts[]): QuotaAmounts {
  return combine(list, (left, right) => (left > right ? left : right));
}

export function subtractAmounts(left: QuotaAmounts, right: QuotaAmounts): QuotaAmounts {
  return sumAmounts([left, multiplyAmounts(right, -1)]);
}

export function multiplyAmounts(amounts: QuotaAmounts, factor: number): QuotaAmounts {
  return combine([amounts], (_zero, amount) => amount * BigInt(factor));
}

function combine(list: readonly QuotaAmounts[], merge: (left: bigint, right: bigint) => bigint) {
  const result: Record<string, bigint> = {};
  for (const [resource, amount] of list.flatMap((amounts) => Object.entries(amounts)))
    result[resource] = merge(result[resource] ?? 0n, amount);
  return result;
}

function toNanos(quantity: string): bigint {
  return parseQuantityNanos(quantity) ?? 0n;
}
