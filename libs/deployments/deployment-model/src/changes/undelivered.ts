/**
 * Finds what Kubernetes has accepted, but never delivered. Such an object matches its spec, so only
 * its status shows the problem, and applying the spec again repairs nothing.
 */
import { problemThresholds } from '@windlass/diagnosis';
import type {
  Deployment,
  FieldSet,
  KubeObject,
  PersistentVolumeClaim,
  Service,
} from '@windlass/kube-model';
import { listVolumeClaimNames } from '../policy/references.ts';
import type { Warning } from '../preflight/types.ts';
import { toSizeNanos } from '../spec/checks/volume-claims.ts';
import type { Drift } from './drift.ts';
import type { ClusterState, DesiredChange } from './objects.ts';

/** A cloud provider can need several minutes to expand a disk, or to create a load balancer. */
const providerDelayMs = 600_000;

type Objects = Pick<ClusterState, 'deployment' | 'dependents'>;

/** Until `overdueAtMs`, the wait is normal. */
type Outstanding = Omit<Drift, 'isCritical'> & { readonly overdueAtMs: number };

/** What is overdue is drift. What isn't is a warning, so that the result of a change can name it. */
export function findUndelivered(
  change: Pick<DesiredChange, 'spec'>,
  objects: Objects,
  nowMs: number,
): { readonly overdue: readonly Drift[]; readonly pending: readonly Warning[] } {
  const all = listOutstanding(change, objects);
  const pending = all.filter(({ overdueAtMs }) => nowMs < overdueAtMs);
  return {
    overdue: all
      .filter((each) => !pending.includes(each))
      .map(({ reason, kind, name, message }) => ({
        reason,
        kind,
        name,
        message,
        isCritical: false,
      })),
    pending: pending.map(({ kind, name, message }) => ({
      code: 'still-pending',
      field: `${kind}/${name}`,
      message: `${message}.`,
    })),
  };
}

function listOutstanding(
  { spec }: Pick<DesiredChange, 'spec'>,
  { deployment, dependents }: Objects,
): Outstanding[] {
  if (deployment === null) return [];
  const claims = dependents.PersistentVolumeClaim ?? [];
  const services = spec.service?.type === 'LoadBalancer' ? (dependents.Service ?? []) : [];
  return [
    ...claims.flatMap((claim) => checkExpansion(claim, deployment) ?? []),
    ...services.flatMap((service) => checkLoadBalancer(service) ?? []),
  ];
}

function checkExpansion(claim: PersistentVolumeClaim, deployment: Deployment): Outstanding | null {
  const { name = '' } = claim.metadata;
  const requested = claim.spec?.resources?.requests?.['storage'];
  const capacity = claim.status?.capacity?.['storage'];
  // Without a capacity, the claim has no volume, and the health of the pods shows that.
  if (capacity === undefined || toSizeNanos(capacity) >= toSizeNanos(requested)) return null;

  const conditions = claim.status?.conditions?.filter(({ status }) => status === 'True') ?? [];
  const error = conditions.find(({ type }) => type.endsWith('ResizeError'));
  const progress = conditions.find(({ type }) =>
    /^(?:Resizing|FileSystemResizePending)$/.test(type),
  );
  // A file system only grows while a pod has mounted it.
  const awaitsNode = conditions.some(({ type }) => type === 'FileSystemResizePending');
  const awaitsPod = error === undefined && awaitsNode && !isInUse(name, deployment);

  const isProceeding = error === undefined && progress !== undefined;
  const delayMs = isProceeding ? providerDelayMs : problemThresholds.pendingMs;
  const requestedAtMs = getWrittenAtMs(claim, ['spec', 'resources', 'requests', 'storage']);
  const overdueAtMs = awaitsPod ? Number.POSITIVE_INFINITY : requestedAtMs + delayMs;

  const condition = error ?? progress;
  const cause =
    condition?.message || condition?.type || 'no storage driver has started to expand it';
  const kind = 'PersistentVolumeClaim';
  const message = `The ${kind} ${name} requests ${requested}, but its volume still has ${capacity} (${cause})`;
  return { reason: 'VolumeNotExpanded', kind, name, message, overdueAtMs };
}

function isInUse(claim: string, { spec, status }: Deployment): boolean {
  const hasReadyPods = (status?.readyReplicas ?? 0) > 0;
  return hasReadyPods && listVolumeClaimNames(spec?.template ?? {}).includes(claim);
}

function checkLoadBalancer(service: Service): Outstanding | null {
  const { name = '' } = service.metadata;
  const addresses = service.status?.loadBalancer?.ingress ?? [];
  if (service.spec?.type !== 'LoadBalancer' || addresses.length > 0) return null;
  const overdueAtMs = getWrittenAtMs(service, ['spec', 'type']) + providerDelayMs;
  const message = `The Service ${name} has the type LoadBalancer, but no external address`;
  return { reason: 'LoadBalancerPending', kind: 'Service', name, message, overdueAtMs };
}

/** When an owner of the field last wrote to the object. The field has been the same since then. */
function getWrittenAtMs({ metadata }: KubeObject, path: readonly string[]): number {
  const owner = metadata.managedFields?.find(({ fieldsV1 }) => hasPath(fieldsV1, path));
  return Date.parse(owner?.time ?? metadata.creationTimestamp ?? '');
}

function hasPath(fields: FieldSet | undefined, [name, ...rest]: readonly string[]): boolean {
  if (fields === undefined) return false;
  return name === undefined || hasPath(fields[`f:${name}`], rest);
}
