/**
 * The loop `records`. It compares all records with the cluster as soon as PostgreSQL may have been
 * restored. A restore changes nothing in the cluster, so the watcher sends no message. The loop
 * also lists the objects that have no record.
 */

import { type Driver, drivers, restoreTestLabel } from '@windlass/database-model';
import { annotationNames, readOwnership } from '@windlass/deployment-model';
import { deployments, isDenied, type KubeClient, KubeError } from '@windlass/kube';
import { labelNames, managerName } from '@windlass/kube-model';
import type { Round } from '@windlass/lifecycle';
import type { RecoveryStore } from '@windlass/postgres';
import type { Log } from '@windlass/telemetry';
import type { WorkerSettings } from '../config.ts';

type CheckDeps = {
  readonly settings: Pick<WorkerSettings, 'otherInstallations' | 'statusSyncIntervalSeconds'>;
  readonly recovery: RecoveryStore;
  readonly kube: KubeClient;
  readonly log: Log;
};

/** Objects in the cluster that have the labels of Windlass. */
type MarkedObjects = Parameters<RecoveryStore['saveUnknown']>[0];

/** Without a restore, only another installation adds objects that have no record. */
const listIntervalMs = 600_000;
const labelSelector = `${labelNames.managedBy}=${managerName}`;

/**
 * After an incomplete list, all rounds are unsuccessful until the next complete list.
 *
 * @param compareAll compares the records of all deployments and databases with the cluster
 */
export function createRecordsRound(
  deps: CheckDeps,
  compareAll: (signal: AbortSignal) => Promise<void>,
): Round {
  const { settings, recovery } = deps;
  let nextListAtMs = 0;
  let wasListComplete = true;

  async function compareAfterRestore(signal: AbortSignal): Promise<void> {
    const epoch = await recovery.findNewEpoch();
    if (epoch === null) return;
    await compareAll(signal);
    await recovery.saveEpoch(epoch);
    nextListAtMs = 0;
  }

  async function saveUnknownObjects(signal: AbortSignal): Promise<void> {
    const { objects, isComplete } = await listMarkedObjects(deps, signal);
    const unknownCount = await recovery.saveUnknown(objects);
    // While objects have no record, an admin is probably cleaning up, and expects `status` to show
    // the progress.
    const delayMs = unknownCount > 0 ? settings.statusSyncIntervalSeconds * 1_000 : listIntervalMs;
    nextListAtMs = performance.now() + delayMs;
    wasListComplete = isComplete;
  }

  return async (signal) => {
    await compareAfterRestore(signal);
    if (performance.now() >= nextListAtMs) await saveUnknownObjects(signal);
    return wasListComplete;
  };
}

async function listMarkedObjects(
  deps: CheckDeps,
  signal: AbortSignal,
): Promise<{ readonly objects: MarkedObjects; readonly isComplete: boolean }> {
  const markedDeployments = await listDeployments(deps, signal);
  // A database's resource doesn't record which installation it belongs to.
  if (deps.settings.otherInstallations.length > 0) {
    return { objects: markedDeployments, isComplete: true };
  }
  const lists = await Promise.all(drivers.map((driver) => listDatabases(deps, driver, signal)));
  const markedDatabases = lists.flatMap((list) => list ?? []);
  return { objects: [...markedDeployments, ...markedDatabases], isComplete: !lists.includes(null) };
}

/** Leaves out the Deployments of the other installations. */
async function listDeployments(
  { settings, kube }: CheckDeps,
  signal: AbortSignal,
): Promise<MarkedObjects> {
  const listed = await kube.listMetadata(deployments, { namespace: null, labelSelector, signal });
  return listed.flatMap(({ metadata }) => {
    const { namespace = '', name = '', annotations = {} } = metadata;
    const { installation, requestId: request } = readOwnership(metadata);
    if (installation === null || settings.otherInstallations.includes(installation)) return [];
    const identifier = annotations[annotationNames.identifier] ?? name;
    return { kind: 'deployment', namespace, name, identifier, installation, request } as const;
  });
}

/** The resources of one driver. Null if the list has failed. */
async function listDatabases(
  { kube, log }: CheckDeps,
  { resource }: Driver,
  signal: AbortSignal,
): Promise<MarkedObjects | null> {
  try {
    if (!(await kube.serves(resource, { signal }))) return [];
    const listed = await kube.listMetadata(resource, { namespace: null, labelSelector, signal });
    return listed.map(({ metadata }) => {
      const { namespace = '', name = '', labels = {} } = metadata;
      const identifier = labels[labelNames.name] ?? name;
      const testOf = labels[restoreTestLabel] ?? null;
      return { kind: 'database', namespace, name, identifier, installation: null, testOf } as const;
    });
  } catch (error) {
    if (signal.aborted || !(error instanceof KubeError)) throw error;
    // An installation without databases doesn't have the permission.
    if (isDenied(error)) return [];
    log.warn('databases_unseen', { kind: resource.kind, error });
    return null;
  }
}
