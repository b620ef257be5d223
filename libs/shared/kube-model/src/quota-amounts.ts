/**
 * What pods, claims and Services count towards a ResourceQuota. Admission can add to a pod, for example the
 * defaults of a LimitRange. So the amounts of a template are a lower bound.
 */
import type { Container, PersistentVolumeClaim, PodSpec, Service } from './objects.ts';
import { parseQuantityNanos } from './quantity.ts';
import type { QuotaAmounts } from './quota.ts';

type Resources = NonNullable<Container['resources']>;
type Quantities = Readonly<Record<string, string>>;

const oneObject = 10n ** 9n;

/** https://kubernetes.io/docs/concepts/workloads/pods/sidecar-containers/#resource-sharing-within-containers */
export function toPodAmounts(pod: PodSpec | undefined): QuotaAmounts {
  const { containers = [], initContainers = [], volumes = [], resources = {} } = pod ?? {};
  let sidecars: QuotaAmounts = {};
  let startup: QuotaAmounts = {};
  for (const container of initContainers) {
    const withSidecars = sumAmounts([sidecars, toContainerAmounts(container)]);
    startup = maxAmounts([startup, withSidecars]);
    if (container.restartPolicy === 'Always') sidecars = withSidecars;
  }
  const running = sumAmounts([sidecars, ...containers.map(toContainerAmounts)]);
  const ofContainers = maxAmounts([startup, running]);
  const claims = volumes.flatMap(({ ephemeral }) => ephemeral?.volumeClaimTemplate?.spec ?? []);
  return sumAmounts([
    { ...ofContainers, ...toPodLevelAmounts(resources, ofContainers) },
    { pods: oneObject, 'count/pods': oneObject },
    ...claims.map((claim) => toClaimAmounts(claim)),
  ]);
}

/** A missing request defaults to what the containers request, and otherwise to the limit. */
function toPodLevelAmounts(resources: Resources, ofContainers: QuotaAmounts): QuotaAmounts {
  const { requests, limits = {} } = resources;
  const unrequested = Object.entries(limits).filter(([name]) => !(name in ofContainers));
  return toAmounts({ ...Object.fromEntries(unrequested), ...requests }, limits);
}

/** A missing request defaults to the limit. */
function toContainerAmounts({ resources: { requests, limits = {} } = {} }: Container) {
  return toAmounts({ ...limits, ...requests }, limits);
}

function toAmounts(requests: Quantities, limits: Quantities): QuotaAmounts {
  const amounts: Record<string, bigint> = {};
  for (const [name, quantity] of Object.entries(requests)) {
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

/** A load balancer uses a node port for each of its ports too. */
export function toServiceAmounts(service: Service | null): QuotaAmounts {
  if (service === null) return {};
  const {
    type = 'ClusterIP',
    ports = [],
    allocateLoadBalancerNodePorts = true,
  } = service.spec ?? {};
  const isBalancer = type === 'LoadBalancer';
  const hasNodePorts = type === 'NodePort' || (isBalancer && allocateLoadBalancerNodePorts);
  return {
    services: oneObject,
    'count/services': oneObject,
    ...(isBalancer && { 'services.loadbalancers': oneObject }),
    ...(hasNodePorts && { 'services.nodeports': BigInt(ports.length) * oneObject }),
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
