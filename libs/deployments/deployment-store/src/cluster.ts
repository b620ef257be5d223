/**
 * Reads and writes the Deployment, its Service and its Ingress in Kubernetes. In between,
 * deployment-model plans the writes from the state that was read.
 */

import { hash } from 'node:crypto';
import { canonicalJson, shortName } from '@windlass/base';
import {
  annotationNames,
  type ClusterState,
  containerName,
  type DeploymentNames,
  type DeploymentSpec,
  type DesiredChange,
  formerTemplate,
  objectName,
  type PlannedCall,
  type PlannedKind,
  readOwnership,
  readOwnSpec,
} from '@windlass/deployment-model';
import {
  type CallOptions,
  type Deployment,
  deployments,
  fieldManager,
  findObject,
  formatSelector,
  horizontalPodAutoscalers,
  ingresses,
  type KubeClient,
  KubeError,
  type KubeInput,
  type KubeObject,
  type ObjectKey,
  ownsField,
  type ReplicaSet,
  type Resource,
  replicaSets,
  services,
} from '@windlass/kube';

type PodTemplate = NonNullable<ClusterState['formerTemplate']>;

export type DeploymentState = ClusterState & { readonly deployment: Deployment | null };

/** Reads the autoscaler only if the replicas would change, and replica sets only for a rollback. */
export async function readDeploymentState(
  kube: Pick<KubeClient, 'get' | 'listAll'>,
  change: Omit<DesiredChange, 'uid'>,
  options: CallOptions,
): Promise<DeploymentState> {
  const { identity, operation, spec } = change;
  const { namespace } = identity;
  const key = { namespace, name: objectName(identity) };
  const [deployment, service] = await Promise.all([
    findObject(kube, deployments, { ...key, ...options }),
    findObject(kube, services, { namespace, name: shortName(identity.identifier), ...options }),
  ]);
  const isScaled = deployment !== null && deployment.spec?.replicas !== spec.replicas;
  const autoscaler = isScaled ? await findAutoscaler(kube, key, options) : null;
  const isRevisionOurs = deployment !== null && isWindlassRevision(deployment);
  const former =
    deployment !== null && operation === 'ROLLBACK'
      ? formerTemplate(change, await listReplicaSets(kube, deployment, options), hashPodSpec)
      : null;
  const adoption = deployment !== null &&
    operation === 'ADOPT' && { podHash: computePodHash(deployment) };
  const ingress = await findIngress(kube, change, deployment, options);
  return {
    deployment,
    service,
    ingress,
    isRevisionOurs,
    autoscaler,
    formerTemplate: former,
    ...adoption,
  };
}

/**
 * Skipped for deployments without an Ingress: older installations lack the permission to read it.
 */
async function findIngress(
  kube: Pick<KubeClient, 'get'>,
  { identity, operation, spec, applied }: Omit<DesiredChange, 'uid'>,
  deployment: Deployment | null,
  options: CallOptions,
): Promise<KubeObject | null> {
  // Kubernetes deletes it with the Deployment.
  if (operation === 'DELETE') return null;
  const key = { namespace: identity.namespace, name: shortName(identity.identifier), ...options };
  const find = () => findObject(kube, ingresses, key);
  if ((spec.ingress ?? applied?.spec.ingress) !== undefined) return find();
  // A dead-lettered revision may have reached the cluster, and left an Ingress that must be
  // removed.
  const { revision } = readOwnership(deployment?.metadata ?? {});
  if (revision <= (applied?.revision ?? 0) || revision === identity.revision) return null;
  return find().catch(nullIfDenied);
}

function nullIfDenied(error: unknown): null {
  if (error instanceof KubeError && error.status === 403) return null;
  throw error;
}

/** The spec that a Deployment of Windlass runs, with its Service and its Ingress. */
export async function readRunningSpec(
  kube: Pick<KubeClient, 'get'>,
  names: DeploymentNames,
  live: Deployment,
  options: CallOptions,
): Promise<DeploymentSpec> {
  const name = shortName(names.identifier);
  const key = { namespace: live.metadata.namespace ?? null, name, ...options };
  const [service, ingress] = await Promise.all([
    findObject(kube, services, key),
    findObject(kube, ingresses, key).catch(nullIfDenied),
  ]);
  return readOwnSpec(live, containerName(names), { service, ingress });
}

/** Shows whether the pods are still those that were checked for an adoption. */
export function computePodHash({ spec }: Deployment): string {
  return hash('sha256', canonicalJson(spec?.template ?? {}));
}

/**
 * Identifies a version for rollbacks. Kubernetes serializes the pod spec of a Deployment and of a
 * ReplicaSet in the same field order.
 */
export function hashPodSpec({ spec = { containers: [] } }: PodTemplate): string {
  return hash('sha1', JSON.stringify(spec));
}

/** Filters by owner, because the selectors of several Deployments can overlap. */
export async function listReplicaSets(
  kube: Pick<KubeClient, 'listAll'>,
  { metadata, spec }: Deployment,
  options: CallOptions,
): Promise<readonly ReplicaSet[]> {
  const { namespace = null, uid } = metadata;
  const labelSelector = formatSelector(spec?.selector);
  const { items } = await kube.listAll(replicaSets, { namespace, labelSelector, ...options });
  return items.filter((set) => set.metadata.ownerReferences?.some((owner) => owner.uid === uid));
}

/** False if another tool has restored an older revision, for example `kubectl rollout undo`. */
export function isWindlassRevision(deployment: Deployment): boolean {
  return ownsField(deployment, fieldManager, ['metadata', 'annotations', annotationNames.revision]);
}

async function findAutoscaler(
  kube: Pick<KubeClient, 'listAll'>,
  { namespace, name }: ObjectKey,
  options: CallOptions,
): Promise<string | null> {
  const { items } = await kube.listAll(horizontalPodAutoscalers, { namespace, ...options });
  const found = items.find(({ spec }) => {
    const target = spec?.scaleTargetRef;
    return target?.kind === 'Deployment' && target.name === name;
  });
  return found?.metadata.name ?? null;
}

export type PlannedTarget = {
  readonly identity: DeploymentNames & { readonly namespace: string };
  /** Owns the Service and the Ingress, so Kubernetes deletes them with it. Null until it exists. */
  readonly owner: KubeObject | null;
};

const resources: Readonly<Record<PlannedKind, Resource>> = {
  Deployment: deployments,
  Service: services,
  Ingress: ingresses,
};

/**
 * @param options dryRun: the cluster validates and responds as usual, but writes nothing
 * @returns the resulting object; null if it is deleted
 */
export function sendPlanned(
  kube: Pick<KubeClient, 'create' | 'mergePatch' | 'delete'>,
  call: PlannedCall,
  { owner, identity }: PlannedTarget,
  options: CallOptions & { readonly dryRun?: boolean },
): Promise<KubeObject | null> {
  const resource = resources[call.kind];
  const name = call.kind === 'Deployment' ? objectName(identity) : shortName(identity.identifier);
  const key = { namespace: identity.namespace, name };
  const write = { ...options, fieldManager };
  switch (call.verb) {
    case 'create':
      return kube.create(resource, withOwnerReference(call.object, call.kind, owner), write);
    case 'patch':
      return kube.mergePatch(
        resource,
        key,
        withOwnerReference(call.patch, call.kind, owner),
        write,
      );
    case 'delete': {
      const { uid, resourceVersion } = call;
      return kube.delete(resource, key, { ...options, preconditions: { uid, resourceVersion } });
    }
    default:
      return call satisfies never;
  }
}

function withOwnerReference(
  object: object,
  kind: PlannedKind,
  owner: KubeObject | null,
): KubeInput {
  const { metadata = {}, ...rest }: Partial<KubeInput> = object;
  const { name, uid } = owner?.metadata ?? {};
  if (kind === 'Deployment' || name === undefined || uid === undefined)
    return { metadata, ...rest };
  const reference = { apiVersion: 'apps/v1', kind: 'Deployment', name, uid, controller: true };
  return { ...rest, metadata: { ...metadata, ownerReferences: [reference] } };
}
