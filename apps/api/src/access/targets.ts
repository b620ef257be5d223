/** Decides which pod a caller may reach. That grants no more than a run or the credentials do. */
import { WindlassError } from '@windlass/errors';
import { formatSelector, services } from '@windlass/kube';
import { clusterDeadlineMs, orNull, requireKube } from '../common/cluster/connection.ts';
import { isReady, listPods } from '../common/cluster/pods.ts';
import type { Grant } from '../common/cluster/supervise.ts';
import { type Caller, toScope } from '../common/http/caller.ts';
import type { DatabaseDeps } from '../databases/dependencies.ts';
import { requireRunning, toPodSelector } from '../databases/find.ts';
import { readDeploymentObjects } from '../deployments/cluster.ts';
import type { DeploymentDeps } from '../deployments/dependencies.ts';
import { requireDeployment } from '../deployments/find.ts';
import { admitPod } from '../deployments/runs.ts';

export async function findDeploymentPod(
  deps: DeploymentDeps,
  caller: Caller,
  id: string,
  name?: string,
) {
  const record = await requireDeployment(deps.requests, toScope(caller), id);
  const { namespace, requestId } = record;
  const { pods, container: main } = await readDeploymentObjects(deps, record);
  const named = pods.filter(({ metadata }) => name === undefined || metadata.name === name);
  if (name !== undefined && named.length === 0)
    throw new WindlassError('not-found', `The deployment has no pod ${name}.`);
  const running = named.filter(({ status }) =>
    status?.containerStatuses?.some((each) => each.name === main && each.state?.running),
  );
  const pod = running.find(isReady) ?? running[0];
  const absence = name ? `The pod ${name} is not running.` : 'The deployment has no running pod.';
  if (pod === undefined) throw new WindlassError('conflict', absence);
  // The live pod, because kubectl or a webhook may have given it privileges that its spec lacks.
  admitPod(deps, { caller, namespace, main }, pod);
  const isVisible: Grant['isVisible'] = async (scope) =>
    (await deps.requests.getDeployment(scope, id))?.requestId === requestId;
  return { target: id, namespace, name: pod.metadata.name ?? '', main, isVisible };
}

/** A pod to which the database's Service would send a client, which is the primary. */
export async function findDatabasePod(deps: DatabaseDeps, caller: Caller, id: string) {
  const { database, driver } = await requireRunning(deps, caller, id);
  const { namespace } = database;
  const { host, port } = driver.connection(database);
  const kube = requireKube(deps.kube);
  const key = { namespace, name: host.replace(/\..*/, ''), deadlineMs: clusterDeadlineMs };
  const matchLabels = (await orNull(kube.get(services, key)))?.spec?.selector;
  // Another Service of that name must not lead to other pods.
  const selector = matchLabels && `${toPodSelector(database)},${formatSelector({ matchLabels })}`;
  const pod = selector && (await listPods(kube, namespace, selector)).find(isReady);
  if (!pod) throw new WindlassError('conflict', 'The database has no ready pod.');
  const isVisible: Grant['isVisible'] = async (scope) =>
    (await deps.databases.getDatabase(scope, database.name))?.id === database.id;
  return { target: database.name, namespace, name: pod.metadata.name ?? '', port, isVisible };
}
