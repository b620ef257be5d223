/** Records the latest successful backup of each database, and whether its store exists. */
import { type BackupDriver, type Driver, drivers } from '@windlass/database-model';
import type { LastBackup, ReconcilerStore } from '@windlass/database-store';
import { type KubeClient, KubeError } from '@windlass/kube';
import type { Log } from '@windlass/telemetry';
import { forEachPage } from './read-cluster.ts';

export type RecordBackupsDeps = {
  readonly store: Pick<ReconcilerStore, 'recordBackups'>;
  readonly kube: KubeClient;
  readonly log: Log;
  readonly signal: AbortSignal;
};

/** If backups can't be read, nothing is written: they are unknown, not missing. */
export async function recordBackups(deps: RecordBackupsDeps, term: string): Promise<void> {
  const { store, kube, log, signal } = deps;
  // All engines of an operator have the same kind of backups, so it is listed only once.
  for (const [kind, sharing] of Map.groupBy(drivers, ({ backups }) => backups.kind)) {
    const backups = sharing[0]?.backups ?? null;
    if (backups === null) continue;
    try {
      if (!(await servesAny(kube, sharing, signal))) continue;
      const operators = [...new Set(sharing.map(({ operator }) => operator))];
      const last = await readLastBackups(kube, backups, signal);
      await store.recordBackups(term, operators, last, await listStores(deps, backups));
    } catch (error) {
      if (signal.aborted || !(error instanceof KubeError)) throw error;
      log.warn('backups_unseen', { kind: kind.kind, error });
    }
  }
}

/** Each as `namespace/name`. Null if they can't be read: they are unknown, not missing. */
async function listStores(
  { kube, log, signal }: RecordBackupsDeps,
  { store }: BackupDriver,
): Promise<readonly string[] | null> {
  if (store === null) return null;
  try {
    const found = await kube.listMetadata(store.kind, { namespace: null, signal });
    return found.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
  } catch (error) {
    if (signal.aborted || !(error instanceof KubeError)) throw error;
    if (error.status === 404) return [];
    log.warn('backups_unseen', { kind: store.kind.kind, error });
    return null;
  }
}

async function servesAny(
  kube: KubeClient,
  candidates: readonly Driver[],
  signal: AbortSignal,
): Promise<boolean> {
  for (const { resource } of candidates) if (await kube.serves(resource, { signal })) return true;
  return false;
}

async function readLastBackups(
  kube: KubeClient,
  { kind, readBackup }: BackupDriver,
  signal: AbortSignal,
): Promise<readonly LastBackup[]> {
  const last = new Map<string, LastBackup>();
  try {
    await forEachPage(kube, kind, {}, signal, (items) => {
      for (const { reference, resourceName, status, createdAt } of items.map(readBackup)) {
        // The key includes the namespace, because a backup in another one can use the same name.
        const key = `${reference.namespace}/${resourceName}`;
        const at = new Date(createdAt);
        if (status === 'done' && at.getTime() > (last.get(key)?.at.getTime() ?? 0)) {
          last.set(key, { namespace: reference.namespace, resourceName, at });
        }
      }
    });
  } catch (error) {
    // A cluster without this kind has no backups.
    if (error instanceof KubeError && error.status === 404) return [];
    throw error;
  }
  return [...last.values()];
}
