/**
 * Compares all records with the cluster as soon as PostgreSQL may have been restored. A restore
 * changes nothing in the cluster, so the watcher sends no message. Also lists the objects that have
 * no record.
 */
import { pause } from '@windlass/base';
import { drivers } from '@windlass/database-model';
import { annotationNames, readOwnership } from '@windlass/deployment-model';
import { deployments, isDenied, type KubeClient, KubeError } from '@windlass/kube';
import { labelNames, managerName } from '@windlass/kube-model';
import { type Lifetime, superviseLoop } from '@windlass/lifecycle';
import type { RecoveryStore } from '@windlass/postgres';
import type { Log } from '@windlass/telemetry';
import type { WorkerSettings } from '../config.ts';

type CheckDeps = {
  readonly settings: Pick<WorkerSettings, 'otherInstallations' | 'statusSyncIntervalSeconds'>;
  readonly recovery: RecoveryStore;
  readonly kube: KubeClient;
  readonly log: Log;
  readonly lifetime: Lifetime;
};

/** Until the comparison, the API serves stale records. Each check reads one row. */
const epochIntervalMs = 500;
/** Without a restore, only another installation adds objects that have no record. */
const listIntervalMs = 600_000;
const backoff = { initialMs: 500, maxMs: 5_000 };
const labelSelector = `${labelNames.managedBy}=${managerName}`;

export function runRecoveryLoop(
  deps: CheckDeps,
  compareAll: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const { settings, recovery, log, lifetime } = deps;
  let listAtMs = 0;
  const check = async (signal: AbortSignal) => {
    const epoch = await recovery.findNewEpoch();
    if (epoch !== null) {
      await compareAll(signal);
      await recovery.saveEpoch(epoch);
      listAtMs = 0;
    }
    if (performance.now() < listAtMs) return;
    const unknown = await recovery.saveUnknown(await listMarked(deps, signal));
    // An admin is probably cleaning up, and expects `status` to show the progress.
    const delayMs = unknown > 0 ? settings.statusSyncIntervalSeconds * 1_000 : listIntervalMs;
    listAtMs = performance.now() + delayMs;
  };
  return superviseLoop(
    'records',
    async (signal) => {
      for (; !signal.aborted; await pause(epochIntervalMs, signal)) await check(signal);
    },
    { signal: lifetime.signal, log, backoff },
  );
}

async function listMarked(deps: CheckDeps, signal: AbortSignal) {
  const others = deps.settings.otherInstallations;
  const listed = await deps.kube.listMetadata(deployments, {
    namespace: null,
    labelSelector,
    signal,
  });
  const marked = listed.flatMap(({ metadata }) => {
    const { namespace = '', name = '', annotations = {} } = metadata;
    const { installation, requestId: request } = readOwnership(metadata);
    if (installation === null || others.includes(installation)) return [];
    const identifier = annotations[annotationNames.identifier] ?? name;
    return { kind: 'deployment', namespace, name, identifier, installation, request } as const;
  });
  // A database's resource doesn't record which installation it belongs to.
  return others.length > 0 ? marked : [...marked, ...(await listDatabases(deps, signal))];
}

async function listDatabases({ kube, log }: CheckDeps, signal: AbortSignal) {
  const lists = drivers.map(async ({ resource }) => {
    try {
      if (!(await kube.serves(resource, { signal }))) return [];
      return await kube.listMetadata(resource, { namespace: null, labelSelector, signal });
    } catch (error) {
      if (signal.aborted || !(error instanceof KubeError)) throw error;
      // An installation without databases doesn't have the permission.
      if (!isDenied(error)) log.warn('databases_unseen', { kind: resource.kind, error });
      return [];
    }
  });
  return (await Promise.all(lists)).flat().map(({ metadata }) => {
    const { namespace = '', name = '', labels = {} } = metadata;
    const identifier = labels[labelNames.name] ?? name;
    return { kind: 'database', namespace, name, identifier, installation: null } as const;
  });
}
