/**
 * Reads and writes the Deployment and its dependent objects in Kubernetes. In between,
 * deployment-model plans the writes from the state that was read.
 */

import { hash } from 'node:crypto';
import { canonicalJson, pause, shortName } from '@windlass/base';
import {
  annotationNames,
  autoscalerRow,
  type ClusterState,
  containerName,
  createdFor,
  type DependentRow,
  type DeploymentIdentity,
  type DeploymentNames,
  type DeploymentSpec,
  type DesiredChange,
  dependentRows,
  filesLabel,
  findFilesName,
  formatJobSelector,
  formerTemplate,
  isInput,
  isShared,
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
  ownsField,
  persistentVolumeClaims,
  podDisruptionBudgets,
  type Resource,
  replicaSets,
  secrets,
  serviceAccounts,
  services,
  toUserLabel,
} from '@windlass/kube';
import type { Deployment, KubeObject, ReplicaSet } from '@windlass/kube-model';

type PodTemplate = NonNullable<ClusterState['formerTemplate']>;

export type DeploymentState = ClusterState & { readonly deployment: Deployment | null };

type Reader = Pick<KubeClient, 'get' | 'listAll'>;
type Dependents = ClusterState['dependents'];
type Query = {
  readonly kube: Reader;
  readonly identity: DeploymentIdentity;
  readonly spec: Partial<DeploymentSpec>;
  readonly scope: CallOptions & { readonly namespace: string };
};

/** What the labels and annotations of a revision's objects say. */
export function toIdentity(
  revision: Omit<DeploymentIdentity, 'requestId' | 'userLabel'> & { readonly request: string },
): DeploymentIdentity {
  return { ...revision, requestId: revision.request, userLabel: toUserLabel(revision.userId) };
}

/** Reads only what the change needs, so a spec needs no permission for the kinds that it doesn't use. */
export async function readDeploymentState(
  kube: Reader,
  change: Omit<DesiredChange, 'uid'>,
  options: CallOptions,
): Promise<DeploymentState> {
  const { identity, operation, spec, applied } = change;
  const query = { kube, identity, spec, scope: { namespace: identity.namespace, ...options } };
  // Kubernetes deletes the dependent objects with the Deployment.
  const specs = operation === 'DELETE' ? [] : [spec, applied?.spec];
  const [live, used] = await Promise.all([
    findObject(kube, deployments, { ...query.scope, name: objectName(identity) }),
    readUsedKinds(query, specs),
  ]);
  // A dead-lettered revision may have reached the cluster, and left objects that must be removed.
  const { revision } = readOwnership(live?.metadata ?? {});
  const isStray = revision > (applied?.revision ?? 0) && revision !== identity.revision;
  const dependents = isStray && operation !== 'DELETE' ? await addOtherKinds(query, used) : used;
  const sets = live && operation === 'ROLLBACK' && (await listReplicaSets(kube, live, options));
  return {
    deployment: live,
    dependents,
    neighbors: await listNeighbors(query, dependents),
    usedFiles: await listUsedFiles(query, live, dependents),
    autoscaler: live && (await findAutoscaler(query, live, dependents)),
    isRevisionOurs: live !== null && isWindlassRevision(live),
    formerTemplate: sets ? formerTemplate(change, sets, hashPodSpec) : null,
    ...(live && operation === 'ADOPT' && { podHash: computePodHash(live) }),
  };
}

/** The spec that a Deployment of Windlass runs. @param applied if known, only its kinds are read */
export async function readRunningSpec(
  kube: Reader,
  names: DeploymentNames,
  live: Deployment,
  options: CallOptions,
  applied?: DeploymentSpec,
): Promise<DeploymentSpec> {
  const { namespace = '' } = live.metadata;
  const owner = { ...readOwnership(live.metadata), installation: '', userLabel: '', namespace };
  const query = {
    kube,
    identity: { ...names, ...owner },
    spec: {},
    scope: { namespace, ...options },
  };
  const used = await readUsedKinds(query, [applied]);
  return readOwnSpec(live, containerName(names), applied ? used : await addOtherKinds(query, used));
}

/**
 * Reads the objects of many deployments, with one list for each kind that their specs use.
 *
 * @returns a function that finds the objects of one of them
 */
export async function listNamespace(
  kube: Pick<KubeClient, 'listAll' | 'listMetadata'>,
  specs: readonly DeploymentSpec[],
  scope: Query['scope'],
) {
  const list = async (kind: PlannedKind, isMetadata = false) => {
    const items = isMetadata
      ? await kube.listMetadata(resources[kind], scope)
      : (await kube.listAll(resources[kind], scope)).items;
    const byName = new Map(items.map((item) => [item.metadata.name, item]));
    // The contents of files are only needed if somebody else has written them, as in a restore.
    if (kind === 'ConfigMap' && items.some(isCopyOfFiles)) {
      const full = await kube.listAll(configMaps, { ...scope, labelSelector: filesLabel });
      for (const item of full.items) byName.set(item.metadata.name, item);
    }
    return byName;
  };
  const rows = dependentRows.filter(({ field }) => specs.some((spec) => spec[field]));
  const [live, ...lists] = await Promise.all([
    list('Deployment'),
    ...rows.map((row) => list(row.kind, isInput(row))),
  ]);
  return (identity: DeploymentIdentity, spec: DeploymentSpec) => {
    const deployment: Deployment | null = live.get(objectName(identity)) ?? null;
    const entries = rows.map((row, index) => {
      const desired = deployment ? row.render(spec, identity, deployment) : [];
      return [row.kind, desired.flatMap(({ metadata }) => lists[index]?.get(metadata.name) ?? [])];
    });
    const dependents: Dependents = Object.fromEntries(entries);
    return { deployment, dependents };
  };
}

function isCopyOfFiles(item: KubeObject): boolean {
  return filesLabel in (item.metadata.labels ?? {}) && !ownsField(item, fieldManager, ['data']);
}

async function readKinds(
  isWanted: (row: DependentRow) => unknown,
  read: (row: DependentRow) => Promise<readonly KubeObject[]>,
): Promise<Dependents> {
  const entries = dependentRows.filter(isWanted).map(async (row) => [row.kind, await read(row)]);
  return Object.fromEntries(await Promise.all(entries));
}

/** Every installation may read Services, so a leftover Service is always found. */
function readUsedKinds(query: Query, specs: readonly (DeploymentSpec | undefined)[]) {
  return readKinds(
    ({ kind, field }) => kind === 'Service' || specs.some((spec) => spec?.[field]),
    (row) => readRow(query, row),
  );
}

/** If the records don't show which kinds exist. Windlass can't have created what it may not read. */
async function addOtherKinds(query: Query, known: Dependents): Promise<Dependents> {
  const read = (row: DependentRow) =>
    readRow(query, row).catch((error: unknown) => {
      if (error instanceof KubeError && error.status === 403) return [];
      throw error;
    });
  const others = await readKinds((row) => !known[row.kind] && !isShared(row), read);
  return { ...known, ...others };
}

/** Also reads the desired names that lack the row's labels, because others may have taken them. */
async function readRow({ kube, identity, spec, scope }: Query, row: DependentRow) {
  const resource = resources[row.kind];
  const { names = [shortName(identity.identifier)], labels } = row.select?.(spec, identity) ?? {};
  const selected = labels && { ...scope, labelSelector: formatSelector({ matchLabels: labels }) };
  const items = selected ? (await kube.listAll(resource, selected)).items : [];
  const named = names
    .filter((name) => !items.some(({ metadata }) => metadata.name === name))
    .map((name) => findObject(kube, resource, { ...scope, name }));
  return [...items, ...(await Promise.all(named)).filter((object) => object !== null)];
}

function listNeighbors({ kube, spec, scope }: Query, own: Dependents) {
  return readKinds(
    (row) => row.isRival && spec[row.field] && own[row.kind]?.length === 0,
    async ({ kind }) => (await kube.listAll(resources[kind], scope)).items,
  );
}

async function listUsedFiles(query: Query, live: Deployment | null, own: Dependents) {
  const { kube, identity, scope } = query;
  const current = findFilesName(live?.spec?.template) ?? '';
  if (!own.ConfigMap?.some(({ metadata }) => metadata.name !== current)) return [current];
  const selected = { ...scope, labelSelector: formatJobSelector(identity.requestId) };
  const [sets, started, scheduled] = await Promise.all([
    live === null ? [] : listReplicaSets(kube, live, scope),
    kube.listAll(jobs, selected),
    kube.listAll(cronJobs, selected),
  ]);
  const planned = scheduled.items.map(({ spec }) => spec?.jobTemplate);
  const users = [live, ...sets, ...started.items, ...planned];
  return users.flatMap((each) => findFilesName(each?.spec?.template) ?? []);
}

/** Only if the replicas would change. Ignores our own autoscaler, which this change deletes. */
async function findAutoscaler({ kube, spec, scope }: Query, live: Deployment, own: Dependents) {
  if (spec.autoscale || live.spec?.replicas === spec.replicas) return null;
  const ours = createdFor(live, own.HorizontalPodAutoscaler?.[0] ?? null)?.metadata.name;
  const { items } = await kube.listAll(horizontalPodAutoscalers, scope);
  const found = items.find(
    (each) => each.metadata.name !== ours && autoscalerRow.isRival?.(each, live),
  );
  return found?.metadata.name ?? null;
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
  // Reloader restarts pods with such a variable, which doesn't make another version.
  const containers = spec.containers.map(({ env = [], ...rest }) => [
    rest,
    env.filter(({ name }) => !name.startsWith('STAKATER_')),
  ]);
  return hash('sha1', JSON.stringify({ ...spec, containers }));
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

export type PlannedTarget = {
  readonly identity: { readonly namespace: string };
  /** Owns the dependent objects, so Kubernetes deletes them with it. Null until it exists. */
  readonly owner: KubeObject | null;
};

export const resources: Readonly<Record<PlannedKind | 'Secret', Resource>> = {
  Secret: secrets,
  Deployment: deployments,
  Service: services,
  Ingress: ingresses,
  HorizontalPodAutoscaler: horizontalPodAutoscalers,
  PodDisruptionBudget: podDisruptionBudgets,
  ConfigMap: configMaps,
  ServiceAccount: serviceAccounts,
  CronJob: cronJobs,
  PersistentVolumeClaim: persistentVolumeClaims,
};

/** Kubernetes removes an unused claim at once, unless its controller is busy. */
const removal = { checksMax: 50, intervalMs: 200 };

/**
 * @param options dryRun: the cluster validates and responds as usual, but writes nothing
 * @returns the resulting object; null if it is deleted
 */
export async function sendPlanned(
  kube: Pick<KubeClient, 'get' | 'create' | 'mergePatch' | 'delete'>,
  call: PlannedCall,
  { owner, identity }: PlannedTarget,
  options: CallOptions & { readonly dryRun?: boolean },
): Promise<KubeObject | null> {
  const resource = resources[call.kind];
  const key = { namespace: identity.namespace, name: call.name };
  const write = { ...options, fieldManager };
  const withOwner = ({ metadata, ...rest }: Partial<KubeInput>): KubeInput => ({
    ...rest,
    metadata: { ...metadata, ...toOwnerReferences(call.kind, owner) },
  });
  switch (call.verb) {
    case 'create':
      if (call.after) {
        if (options.dryRun) return { metadata: {}, ...call.object };
        let left = await sendPlanned(kube, call.after, { owner, identity }, options);
        for (let checks = 0; left && checks < removal.checksMax; checks += 1) {
          await pause(removal.intervalMs, options.signal);
          left = await findObject(kube, resource, { ...key, ...options });
        }
      }
      return kube.create(resource, withOwner(call.object), write);
    case 'patch':
      return kube.mergePatch(resource, key, withOwner(call.patch), write);
    case 'own':
      if (options.dryRun) return null;
      return kube.mergePatch(resource, key, withOwner({}), write);
    case 'delete': {
      const { uid, resourceVersion } = call;
      return kube.delete(resource, key, { ...options, preconditions: { uid, resourceVersion } });
    }
    default:
      return call satisfies never;
  }
}

function toOwnerReferences(kind: PlannedKind, owner: KubeObject | null) {
  const { name, uid } = owner?.metadata ?? {};
  const isOwned = dependentRows.some((row) => row.kind === kind && !isShared(row));
  if (!isOwned || name === undefined || uid === undefined) return {};
  const reference = { apiVersion: 'apps/v1', kind: 'Deployment', name, uid, controller: true };
  return { ownerReferences: [reference] };
}
