/**
 * Decides which pod a caller may reach. The caller gains no new rights by this: they could already
 * start a run in the deployment, or read the credentials of the database.
 */
import { listPodOrigins, readOwnership } from '@windlass/deployment-model';
import type { RequestRecord } from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import { formatSelector, type KubeClient, services } from '@windlass/kube';
import type { Pod, PodTemplate } from '@windlass/kube-model';
import { clusterDeadlineMs, orNull, requireKube } from '../common/cluster/connection.ts';
import type { Peer } from '../common/cluster/pod-end.ts';
import { isReady, listPods } from '../common/cluster/pods.ts';
import type { Grant } from '../common/cluster/supervise.ts';
import { type Caller, toScope } from '../common/http/caller.ts';
import type { DatabaseDeps } from '../databases/dependencies.ts';
import { requireNoCopy, requireRunning, toPodSelector } from '../databases/find.ts';
import { requireReadOnlyLogin } from '../databases/read-only-login.ts';
import { type DeploymentObjects, readDeploymentObjects } from '../deployments/cluster.ts';
import type { DeploymentDeps } from '../deployments/dependencies.ts';
import { requireDeployment } from '../deployments/find.ts';
import { admitPod } from '../deployments/runs.ts';

export type PodTarget = Peer & {
  /** Of the deployment or database, for the audit trail. */
  readonly identifier: string;
  readonly namespace: string;
  /** Also false if the identifier now belongs to another deployment or database. */
  readonly isVisible: Grant['isVisible'];
};

/** Returns a pod whose main container is running. @param podName default: the newest ready pod */
export async function findDeploymentPod(
  deps: DeploymentDeps,
  caller: Caller,
  identifier: string,
  podName?: string,
): Promise<PodTarget> {
  const record = await requireDeployment(deps.requests, toScope(caller), identifier);
  const { namespace, requestId } = record;
  const objects = await readDeploymentObjects(deps, record);
  const { pods, container } = objects;
  const pod =
    podName === undefined ? choosePod(pods, container) : requireNamedPod(pods, container, podName);
  const request = await deps.requests.getRequest(toScope(caller), requestId);
  const origins = request === null ? [] : await readOrigins(deps, request, objects, pod);
  // The policy checks the live pod, because kubectl or a webhook may have given it privileges that
  // the deployment's spec lacks.
  await admitPod(deps, { caller, namespace, main: container }, pod, origins);
  return {
    identifier,
    namespace,
    pod,
    container,
    isVisible: async (scope) => {
      const current = await deps.requests.getDeployment(scope, identifier);
      return current?.requestId === requestId;
    },
  };
}

/** The pod as it was requested, before webhooks changed it. */
async function readOrigins(
  { requests }: DeploymentDeps,
  request: RequestRecord,
  { deployment, replicaSets, container }: DeploymentObjects,
  pod: Pod,
): Promise<readonly PodTemplate[]> {
  const owners = pod.metadata.ownerReferences ?? [];
  const set = replicaSets.find(({ metadata }) => owners.some(({ uid }) => uid === metadata.uid));
  const template = set?.spec?.template;
  if (deployment === null || template === undefined) return [];
  const applied = await requests.getAwaited(request, readOwnership(deployment.metadata).revision);
  return listPodOrigins(template, deployment, container, applied?.spec?.image);
}

/** Prefers a ready pod, but accepts any that is running. @param pods newest first */
function choosePod(pods: readonly Pod[], container: string): Pod {
  const running = pods.filter((pod) => isRunning(pod, container));
  const chosen = running.find(isReady) ?? running[0];
  if (chosen !== undefined) return chosen;
  throw new WindlassError('conflict', 'The deployment has no running pod.');
}

function requireNamedPod(pods: readonly Pod[], container: string, name: string): Pod {
  const pod = pods.find(({ metadata }) => metadata.name === name);
  if (pod === undefined) throw new WindlassError('not-found', `The deployment has no pod ${name}.`);
  if (isRunning(pod, container)) return pod;
  throw new WindlassError('conflict', `The pod ${name} is not running.`);
}

function isRunning(pod: Pod, container: string): boolean {
  const statuses = pod.status?.containerStatuses ?? [];
  return statuses.some(({ name, state }) => name === container && state?.running !== undefined);
}

/** Returns a pod to which the database's Service would send a client, which is the primary. */
export async function findDatabasePod(
  deps: DatabaseDeps,
  caller: Caller,
  id: string,
  { needsReadOnlyLogin = false } = {},
): Promise<PodTarget & { readonly port: number }> {
  const { database, driver } = await requireRunning(deps, caller, id);
  requireNoCopy(database);
  if (needsReadOnlyLogin) requireReadOnlyLogin(database);
  const { namespace } = database;
  const { host, port } = driver.connection(database);
  const kube = requireKube(deps.kube);
  const primaryLabels = await readServiceSelector(kube, namespace, host);
  if (primaryLabels === null) throw noReadyPod();
  const serviceSelector = formatSelector({ matchLabels: primaryLabels });
  // Both selectors must match, so that another Service of that name can't lead to other pods.
  const pods = await listPods(kube, namespace, `${toPodSelector(database)},${serviceSelector}`);
  const pod = pods.find(isReady);
  if (pod === undefined) throw noReadyPod();
  return {
    identifier: database.name,
    namespace,
    pod,
    container: pod.spec?.containers[0]?.name ?? '',
    primaryLabels,
    port,
    isVisible: async (scope) => {
      const current = await deps.databases.getDatabase(scope, database.name);
      return current?.id === database.id && (current.spec.readOnlyLogin || !needsReadOnlyLogin);
    },
  };
}

/** Null if the Service is missing or has no selector. @param host the Service's DNS name */
async function readServiceSelector(
  kube: KubeClient,
  namespace: string,
  host: string,
): Promise<Readonly<Record<string, string>> | null> {
  const [name = ''] = host.split('.');
  const key = { namespace, name, deadlineMs: clusterDeadlineMs };
  const service = await orNull(kube.get(services, key));
  return service?.spec?.selector ?? null;
}

function noReadyPod(): WindlassError {
  return new WindlassError('conflict', 'The database has no ready pod.');
}
