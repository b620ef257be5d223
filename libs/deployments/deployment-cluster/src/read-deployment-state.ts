/**
 * Reads a Deployment and its dependent objects. deployment-model plans the writes from this state,
 * and send-planned.ts sends them.
 */
import {
  autoscalerRow,
  type ClusterState,
  containerName,
  createdFor,
  type DeploymentNames,
  type DeploymentSpec,
  type DesiredChange,
  findFilesName,
  formatJobSelector,
  formerTemplate,
  objectName,
  readOwnership,
  readOwnSpec,
} from '@windlass/deployment-model';
import {
  type CallOptions,
  cronJobs,
  deployments,
  findObject,
  horizontalPodAutoscalers,
  jobs,
} from '@windlass/kube';
import type { Deployment, PodTemplate } from '@windlass/kube-model';
import { isWindlassRevision } from './identity.ts';
import { listReplicaSets } from './list-replica-sets.ts';
import { computePodHash, hashPodSpec } from './pod-hashes.ts';
import {
  addOtherKinds,
  type Dependents,
  listNeighbors,
  type Query,
  readDeletedKinds,
  readUsedKinds,
} from './read-dependents.ts';

export type DeploymentState = ClusterState & { readonly deployment: Deployment | null };

type Change = Omit<DesiredChange, 'uid'>;

/** Reads only what the change needs, so a spec needs no permission for the kinds that it doesn't use. */
export async function readDeploymentState(
  kube: Query['kube'],
  change: Change,
  options: CallOptions,
): Promise<DeploymentState> {
  const { identity, operation, spec } = change;
  const query = { kube, identity, spec, scope: { namespace: identity.namespace, ...options } };
  const { live, dependents } = await readOwnObjects(query, change);
  const isRollback = live !== null && operation === 'ROLLBACK';
  const rollbackTemplate = isRollback ? await findRollbackTemplate(query, change, live) : null;
  const state = {
    deployment: live,
    dependents,
    neighbors: operation === 'DELETE' ? {} : await listNeighbors(query, dependents),
    usedFiles: await listUsedFiles(query, live, dependents),
    autoscaler: live === null ? null : await findOtherAutoscaler(query, live, dependents),
    isRevisionOurs: live !== null && isWindlassRevision(live),
    formerTemplate: rollbackTemplate,
  };
  const isAdoption = live !== null && operation === 'ADOPT';
  return isAdoption ? { ...state, podHash: computePodHash(live) } : state;
}

/**
 * The spec that a Deployment of Windlass runs, according to its objects in the cluster.
 *
 * @param applied the spec that was last applied. If it is known, only the kinds that it uses are read
 */
export async function readRunningSpec(
  kube: Query['kube'],
  names: DeploymentNames,
  live: Deployment,
  options: CallOptions,
  applied?: DeploymentSpec,
): Promise<DeploymentSpec> {
  const { namespace = '' } = live.metadata;
  // The installation and the user's label are only needed to write objects.
  const owner = { ...readOwnership(live.metadata), installation: '', userLabel: '', namespace };
  const query = {
    kube,
    identity: { ...names, ...owner },
    spec: {},
    scope: { namespace, ...options },
  };
  const used = await readUsedKinds(query, applied ? [applied] : []);
  const dependents = applied ? used : await addOtherKinds(query, used);
  return readOwnSpec(live, containerName(names), dependents, applied);
}

async function readOwnObjects(
  query: Query,
  change: Change,
): Promise<{ readonly live: Deployment | null; readonly dependents: Dependents }> {
  const { kube, identity, scope } = query;
  const isDeletion = change.operation === 'DELETE';
  const specs = change.applied ? [change.spec, change.applied.spec] : [change.spec];
  const [live, used] = await Promise.all([
    findObject(kube, deployments, { ...scope, name: objectName(identity) }),
    isDeletion ? readDeletedKinds(query, specs) : readUsedKinds(query, specs),
  ]);
  const mayHaveOtherKinds = !isDeletion && hasStrayRevision(live, change);
  return { live, dependents: mayHaveOtherKinds ? await addOtherKinds(query, used) : used };
}

/**
 * True if the Deployment shows a revision after the applied one, and it isn't this change's. A
 * dead-lettered revision may have reached the cluster, and left objects that must be removed.
 */
function hasStrayRevision(live: Deployment | null, { applied, identity }: Change): boolean {
  const { revision } = readOwnership(live?.metadata ?? {});
  const appliedRevision = applied?.revision ?? 0;
  return revision > appliedRevision && revision !== identity.revision;
}

/** The pod template that a rollback restores. Null if its ReplicaSet no longer exists. */
async function findRollbackTemplate(
  { kube, scope }: Query,
  change: Change,
  live: Deployment,
): Promise<PodTemplate | null> {
  const replicaSets = await listReplicaSets(kube, live, scope);
  return formerTemplate(change, replicaSets, hashPodSpec);
}

/** The names of the ConfigMaps of `files` with which a pod may still start. The plan keeps these. */
async function listUsedFiles(
  { kube, identity, scope }: Query,
  live: Deployment | null,
  dependents: Dependents,
): Promise<readonly string[]> {
  const currentName = findFilesName(live?.spec?.template) ?? '';
  const configMaps = dependents.ConfigMap ?? [];
  const hasOtherFiles = configMaps.some(({ metadata }) => metadata.name !== currentName);
  // Without another ConfigMap, there is nothing to delete, so the three lists aren't needed.
  if (!hasOtherFiles) return [currentName];

  const ownJobs = { ...scope, labelSelector: formatJobSelector(identity.requestId) };
  const [replicaSets, jobList, cronJobList] = await Promise.all([
    live === null ? [] : listReplicaSets(kube, live, scope),
    kube.listAll(jobs, ownJobs),
    kube.listAll(cronJobs, ownJobs),
  ]);
  const futureJobs = cronJobList.items.map((cronJob) => cronJob.spec?.jobTemplate);
  const workloads = [live, ...replicaSets, ...jobList.items, ...futureJobs];
  return workloads
    .map((workload) => findFilesName(workload?.spec?.template))
    .filter((name) => name !== undefined);
}

/**
 * The name of somebody else's HorizontalPodAutoscaler that controls the Deployment's replicas. Null if
 * there is none, or if the change doesn't set another number of replicas.
 */
async function findOtherAutoscaler(
  { kube, spec, scope }: Query,
  live: Deployment,
  dependents: Dependents,
): Promise<string | null> {
  const changesReplicas = !spec.autoscale && spec.replicas !== live.spec?.replicas;
  if (!changesReplicas) return null;
  // The spec has no `autoscale`, so this change deletes the deployment's own autoscaler.
  const [withOwnName = null] = dependents.HorizontalPodAutoscaler ?? [];
  const ownName = createdFor(live, withOwnName)?.metadata.name;
  const { items } = await kube.listAll(horizontalPodAutoscalers, scope);
  const others = items.filter(({ metadata }) => metadata.name !== ownName);
  const rival = others.find((autoscaler) => autoscalerRow.isRival?.(autoscaler, live));
  return rival?.metadata.name ?? null;
}
