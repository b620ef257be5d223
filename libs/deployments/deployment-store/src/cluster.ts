/**
 * Reads and writes the Deployment and its dependent objects in Kubernetes. In between,
 * deployment-model plans the writes from the state that was read.
 */

import { hash } from 'node:crypto';
import { canonicalJson, shortName } from '@windlass/base';
import {
  annotationNames,
  type ClusterState,
  containerName,
  createdFor,
  type DependentRow,
  type DeploymentIdentity,
  type DeploymentNames,
  type DeploymentSpec,
  type DesiredChange,
  dependentRows,
  findFilesName,
  formatJobSelector,
  formerTemplate,
  objectName,
  type PlannedCall,
  type PlannedKind,
  readOwnership,
  readOwnSpec,
} from '@windlass/deployment-model';
import {
  type CallOptions,
  configMaps,
  cronJobs,
  type Deployment,
  deployments,
  fieldManager,
  findObject,
  formatSelector,
  horizontalPodAutoscalers,
  ingresses,
  jobs,
  type KubeClient,
  KubeError,
  type KubeInput,
  type KubeObject,
  ownsField,
  podDisruptionBudgets,
  type ReplicaSet,
  type Resource,
  replicaSets,
  serviceAccounts,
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
  const { identity, operation, spec, applied } = change;
  const { namespace } = identity;
  const key = { namespace, name: objectName(identity) };
  // Kubernetes deletes the dependent objects with the Deployment.
  const rows = operation === 'DELETE' ? [] : dependentRows;
  const used = rows.filter(
    ({ field, isAlwaysRead }) => isAlwaysRead || spec[field] || applied?.spec[field],
  );
  const read = (row: DependentRow) => readRow(kube, row, change, options);
  const [deployment, ...found] = await Promise.all([
    findObject(kube, deployments, { ...key, ...options }),
    ...used.map(read),
  ]);
  // A dead-lettered revision may have reached the cluster, and left objects that must be removed.
  const { revision } = readOwnership(deployment?.metadata ?? {});
  const isStray = revision > (applied?.revision ?? 0) && revision !== identity.revision;
  const others = isStray ? rows.filter((row) => !used.includes(row)) : [];
  const left = await Promise.all(others.map((row) => read(row).catch(nullIfDenied)));
  const dependents = Object.fromEntries([...found, ...left].filter((each) => each !== null));
  const missing = used.filter(
    (row) => row.isRival !== undefined && spec[row.field] && !dependents[row.kind]?.length,
  );
  const list = async ({ kind }: DependentRow) =>
    [kind, (await kube.listAll(resources[kind], { namespace, ...options })).items] as const;
  const neighbors = Object.fromEntries(await Promise.all(missing.map(list)));
  const isScaled = deployment !== null && deployment.spec?.replicas !== spec.replicas;
  const autoscaler =
    isScaled && !spec.autoscale
      ? await findAutoscaler(kube, deployment, dependents, options)
      : null;
  const isRevisionOurs = deployment !== null && isWindlassRevision(deployment);
  const former =
    deployment !== null && operation === 'ROLLBACK'
      ? formerTemplate(change, await listReplicaSets(kube, deployment, options), hashPodSpec)
      : null;
  const adoption = deployment !== null &&
    operation === 'ADOPT' && { podHash: computePodHash(deployment) };
  const hasOldFiles = dependents['ConfigMap']?.some(
    ({ metadata }) => metadata.name !== findFilesName(deployment?.spec?.template),
  );
  return {
    deployment,
    dependents,
    ...(hasOldFiles && { templates: await listTemplates(kube, identity, deployment, options) }),
    neighbors,
    isRevisionOurs,
    autoscaler,
    formerTemplate: former,
    ...adoption,
  };
}

/** The templates from which Kubernetes may still start pods. */
async function listTemplates(
  kube: Pick<KubeClient, 'listAll'>,
  { namespace, requestId }: DeploymentIdentity,
  live: Deployment | null,
  options: CallOptions,
) {
  const scope = { namespace, labelSelector: formatJobSelector(requestId), ...options };
  const [sets, started, scheduled] = await Promise.all([
    live === null ? [] : listReplicaSets(kube, live, options),
    kube.listAll(jobs, scope),
    kube.listAll(cronJobs, scope),
  ]);
  const planned = scheduled.items.map(({ spec }) => spec?.jobTemplate);
  return [live, ...sets, ...started.items, ...planned].map((each) => each?.spec?.template);
}

/** Also reads the desired names that lack the row's labels, because others may have taken them. */
async function readRow(
  kube: Pick<KubeClient, 'get' | 'listAll'>,
  row: DependentRow,
  { identity, spec }: Pick<DesiredChange, 'identity' | 'spec'>,
  options: CallOptions,
): Promise<readonly [PlannedKind, readonly KubeObject[]]> {
  const resource = resources[row.kind];
  const scope = { namespace: identity.namespace, ...options };
  const matchLabels = row.getLabels?.(identity);
  const { items } = matchLabels
    ? await kube.listAll(resource, { ...scope, labelSelector: formatSelector({ matchLabels }) })
    : { items: [] };
  const names = (row.getNames?.(spec, identity) ?? [shortName(identity.identifier)]).filter(
    (name) => !items.some(({ metadata }) => metadata.name === name),
  );
  const named = await Promise.all(
    names.map((name) => findObject(kube, resource, { ...scope, name })),
  );
  return [row.kind, [...items, ...named.filter((object) => object !== null)]];
}

function nullIfDenied(error: unknown): null {
  if (error instanceof KubeError && error.status === 403) return null;
  throw error;
}

/**
 * The spec that a Deployment of Windlass runs, with its dependent objects.
 *
 * @param applied if known, only its kinds are read. Otherwise, all that we may read
 */
export async function readRunningSpec(
  kube: Pick<KubeClient, 'get' | 'listAll'>,
  names: DeploymentNames,
  live: Deployment,
  options: CallOptions,
  applied?: DeploymentSpec,
): Promise<DeploymentSpec> {
  const { namespace = '' } = live.metadata;
  const owner = { ...readOwnership(live.metadata), installation: '', userLabel: '' };
  const identity: DeploymentIdentity = { ...names, ...owner, namespace };
  const change = { identity, spec: readOwnSpec(live, containerName(names), {}) };
  const found = await Promise.all(
    dependentRows.map(async (row) => {
      if (row.isAlwaysRead || applied?.[row.field]) return readRow(kube, row, change, options);
      return applied ? null : readRow(kube, row, change, options).catch(nullIfDenied);
    }),
  );
  const dependents = Object.fromEntries(found.filter((each) => each !== null));
  return readOwnSpec(live, containerName(names), dependents);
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

/** Ignores our own autoscaler, which this change deletes. */
async function findAutoscaler(
  kube: Pick<KubeClient, 'listAll'>,
  deployment: Deployment,
  { HorizontalPodAutoscaler: [own] = [] }: ClusterState['dependents'],
  options: CallOptions,
): Promise<string | null> {
  const { namespace = null, name } = deployment.metadata;
  const { items } = await kube.listAll(horizontalPodAutoscalers, { namespace, ...options });
  const found = items.find(({ metadata, spec }) => {
    const target = spec?.scaleTargetRef;
    const isOurs = metadata.name === createdFor(deployment, own ?? null)?.metadata.name;
    return target?.kind === 'Deployment' && target.name === name && !isOurs;
  });
  return found?.metadata.name ?? null;
}

export type PlannedTarget = {
  readonly identity: { readonly namespace: string };
  /** Owns the dependent objects, so Kubernetes deletes them with it. Null until it exists. */
  readonly owner: KubeObject | null;
};

const resources: Readonly<Record<PlannedKind, Resource>> = {
  Deployment: deployments,
  Service: services,
  Ingress: ingresses,
  HorizontalPodAutoscaler: horizontalPodAutoscalers,
  PodDisruptionBudget: podDisruptionBudgets,
  ConfigMap: configMaps,
  ServiceAccount: serviceAccounts,
  CronJob: cronJobs,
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
  const key = { namespace: identity.namespace, name: call.name };
  const write = { ...options, fieldManager };
  switch (call.verb) {
    case 'create':
      return kube.create(resource, withOwnerReference(call.object, call.kind, owner), write);
    case 'own':
      return options.dryRun
        ? Promise.resolve(null)
        : kube.mergePatch(resource, key, withOwnerReference({}, call.kind, owner), write);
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
  const isOwned = dependentRows.some((row) => row.kind === kind && !row.isShared);
  if (!isOwned || name === undefined || uid === undefined) return { metadata, ...rest };
  const reference = { apiVersion: 'apps/v1', kind: 'Deployment', name, uid, controller: true };
  return { ...rest, metadata: { ...metadata, ownerReferences: [reference] } };
}
