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

type Reader = Pick<KubeClient, 'get' | 'listAll'>;
type Change = Omit<DesiredChange, 'uid'>;
type Dependents = ClusterState['dependents'];

/** Reads only what the change needs, so a spec needs no permission for the kinds that it doesn't use. */
export async function readDeploymentState(
  kube: Reader,
  change: Change,
  options: CallOptions,
): Promise<DeploymentState> {
  const { identity, operation, spec, applied } = change;
  // Kubernetes deletes the dependent objects with the Deployment.
  const used = operation === 'DELETE' ? listUsedRows() : listUsedRows(spec, applied?.spec);
  const key = { namespace: identity.namespace, name: objectName(identity), ...options };
  const [live, known] = await Promise.all([
    findObject(kube, deployments, key),
    readKinds(used, (row) => readRow(kube, row, change, options)),
  ]);
  const probed = mayHaveLeftovers(change, live) && (await probeOthers(kube, used, change, options));
  const dependents = { ...known, ...probed };
  const sets = live && operation === 'ROLLBACK' && (await listReplicaSets(kube, live, options));
  const isScaled = live !== null && live.spec?.replicas !== spec.replicas && !spec.autoscale;
  return {
    deployment: live,
    dependents,
    neighbors: await listNeighbors(kube, change, dependents, options),
    usedFiles: await listUsedFiles(kube, identity, live, dependents, options),
    isRevisionOurs: live !== null && isWindlassRevision(live),
    autoscaler: isScaled ? await findAutoscaler(kube, live, dependents, options) : null,
    formerTemplate: sets ? formerTemplate(change, sets, hashPodSpec) : null,
    ...(live && operation === 'ADOPT' && { podHash: computePodHash(live) }),
  };
}

/**
 * The spec that a Deployment of Windlass runs, with its dependent objects.
 *
 * @param applied if known, only its kinds are read
 */
export async function readRunningSpec(
  kube: Reader,
  names: DeploymentNames,
  live: Deployment,
  options: CallOptions,
  applied?: DeploymentSpec,
): Promise<DeploymentSpec> {
  const { namespace = '' } = live.metadata;
  const owner = { ...readOwnership(live.metadata), installation: '', userLabel: '' };
  const target = { identity: { ...names, ...owner, namespace }, spec: {} };
  const used = listUsedRows(applied);
  const known = await readKinds(used, (row) => readRow(kube, row, target, options));
  const probed = !applied && (await probeOthers(kube, used, target, options));
  return readOwnSpec(live, containerName(names), { ...known, ...probed });
}

/** Every installation may read Services, so a leftover Service is always found. */
function listUsedRows(...specs: (DeploymentSpec | undefined)[]): readonly DependentRow[] {
  return dependentRows.filter(
    ({ kind, field }) => kind === 'Service' || specs.some((spec) => spec?.[field]),
  );
}

/** A dead-lettered revision may have reached the cluster, and left objects that must be removed. */
function mayHaveLeftovers({ operation, identity, applied }: Change, live: Deployment | null) {
  const { revision } = readOwnership(live?.metadata ?? {});
  const isStray = revision > (applied?.revision ?? 0) && revision !== identity.revision;
  return isStray && operation !== 'DELETE';
}

async function readKinds(
  rows: readonly DependentRow[],
  read: (row: DependentRow) => Promise<readonly KubeObject[]>,
): Promise<Dependents> {
  return Object.fromEntries(
    await Promise.all(rows.map(async (row) => [row.kind, await read(row)])),
  );
}

type Target = { readonly identity: DeploymentIdentity; readonly spec: Partial<DeploymentSpec> };

/** If the records don't show which kinds exist. Windlass can't have created what it may not read. */
function probeOthers(
  kube: Reader,
  used: readonly DependentRow[],
  target: Target,
  options: CallOptions,
) {
  const others = dependentRows.filter((row) => !used.includes(row) && row.role !== 'shared');
  return readKinds(others, (row) =>
    readRow(kube, row, target, options).catch((error: unknown) => {
      if (error instanceof KubeError && error.status === 403) return [];
      throw error;
    }),
  );
}

/** Also reads the desired names that lack the row's labels, because others may have taken them. */
async function readRow(kube: Reader, row: DependentRow, target: Target, options: CallOptions) {
  const { identity, spec } = target;
  const resource = resources[row.kind];
  const scope = { namespace: identity.namespace, ...options };
  const { names = [shortName(identity.identifier)], labels } = row.select?.(spec, identity) ?? {};
  const labelSelector = labels && formatSelector({ matchLabels: labels });
  const items = labelSelector
    ? (await kube.listAll(resource, { ...scope, labelSelector })).items
    : [];
  const named = names
    .filter((name) => !items.some(({ metadata }) => metadata.name === name))
    .map((name) => findObject(kube, resource, { ...scope, name }));
  return [...items, ...(await Promise.all(named)).filter((object) => object !== null)];
}

function listNeighbors(kube: Reader, change: Change, own: Dependents, options: CallOptions) {
  const { spec, identity } = change;
  const scope = { namespace: identity.namespace, ...options };
  const missing = dependentRows.filter(
    (row) => row.isRival && spec[row.field] && own[row.kind]?.length === 0,
  );
  return readKinds(missing, async ({ kind }) => (await kube.listAll(resources[kind], scope)).items);
}

async function listUsedFiles(
  kube: Reader,
  { namespace, requestId }: DeploymentIdentity,
  live: Deployment | null,
  { ConfigMap: all = [] }: Dependents,
  options: CallOptions,
): Promise<readonly string[]> {
  const current = findFilesName(live?.spec?.template);
  if (all.every(({ metadata }) => metadata.name === current)) return current ? [current] : [];
  const scope = { namespace, labelSelector: formatJobSelector(requestId), ...options };
  const [sets, started, scheduled] = await Promise.all([
    live === null ? [] : listReplicaSets(kube, live, options),
    kube.listAll(jobs, scope),
    kube.listAll(cronJobs, scope),
  ]);
  const planned = scheduled.items.map(({ spec }) => spec?.jobTemplate);
  const users = [live, ...sets, ...started.items, ...planned];
  return users.flatMap((each) => findFilesName(each?.spec?.template) ?? []);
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
  { HorizontalPodAutoscaler: [own] = [] }: Dependents,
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
  const withOwner = (object: object) => withOwnerReference(object, call.kind, owner);
  switch (call.verb) {
    case 'create':
      return kube.create(resource, withOwner(call.object), write);
    case 'patch':
      return kube.mergePatch(resource, key, withOwner(call.patch), write);
    case 'own':
      if (options.dryRun) return Promise.resolve(null);
      return kube.mergePatch(resource, key, withOwner({}), write);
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
  const isOwned = dependentRows.some((row) => row.kind === kind && row.role !== 'shared');
  if (!isOwned || name === undefined || uid === undefined) return { metadata, ...rest };
  const reference = { apiVersion: 'apps/v1', kind: 'Deployment', name, uid, controller: true };
  return { ...rest, metadata: { ...metadata, ownerReferences: [reference] } };
}
