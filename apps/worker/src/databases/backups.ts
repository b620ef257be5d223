/** The default schedule of a new database, and what operations report about its backups. */
import { fail, ok, type Result } from '@windlass/base';
import {
  chooseSchedule,
  type DatabaseSpec,
  type ObjectKind,
  OperationType,
} from '@windlass/database-model';
import { findObject, isDenied, KubeError } from '@windlass/kube';
import type { KubeObject } from '@windlass/kube-model';
import type { Cluster, OperationContext } from './observe.ts';

/**
 * Adds the default schedule if the namespace has a store. Never for a resource that runs without
 * backups, because turning them on restarts it. Fails if the worker may not look for the store.
 */
export async function addDefaultSchedule(
  { kube, signal }: Cluster,
  known: Omit<OperationContext, 'request' | 'backupObjects'>,
): Promise<Result<DatabaseSpec, string>> {
  const { database, operation, driver, spec, resource } = known;
  const { store } = driver.backups;
  const isOpen = spec.backupSchedule === null && !spec.backupsDeclined;
  if (operation.type !== OperationType.Create || store === null || !isOpen) return ok(spec);
  const scheduled = { ...spec, backupSchedule: chooseSchedule(database.resourceName) };
  // An earlier check may have created the resource, and crashed before it recorded the schedule.
  if (resource !== null) return ok(store.findArchive(resource) === null ? spec : scheduled);
  const options = { namespace: database.namespace, signal };
  try {
    // This needs no permission if the plugin isn't installed.
    if (!(await kube.serves(store.kind, options))) return ok(spec);
    const found = await findObject(kube, store.kind, { ...options, name: store.defaultName });
    return ok(found === null ? spec : scheduled);
  } catch (error) {
    if (isDenied(error)) return fail(error.message);
    throw error;
  }
}

/** What a user must know about the data after a successful operation. Usually empty. */
export function describeData({ operation, driver, resource, request }: OperationContext): string {
  if (resource === null) return '';
  if (operation.type === OperationType.Grow && !request && driver.read(resource).isPaused)
    return 'KubeDB has left the database paused. Its next operation, such as a restart, ends that.';
  return operation.type === OperationType.Halt && driver.read(resource).archiving?.failsSince
    ? 'Its last changes could not be uploaded, so they are only on its volume.'
    : '';
}

/**
 * Names the folders that no longer expire, because only a running database applies the retention.
 * Empty if there are none.
 *
 * @param schedules those that were removed; without them, the database's backups are listed
 */
export async function describeKeptBackups(
  { kube, signal }: Cluster,
  { database: { id, namespace, resourceName }, driver, spec, resource }: OperationContext,
  schedules?: readonly KubeObject[],
): Promise<string> {
  const { store, kind, backupSelector, readBackup } = driver.backups;
  if (store === null || (spec.backupSchedule === null && !spec.backupsDeclined)) return '';
  const labelSelector = backupSelector(resourceName);
  const current = resource && store.findArchive(resource);
  try {
    const objects =
      schedules ?? (await listIfServed({ kube, signal }, kind, { namespace, labelSelector }));
    const archives = objects.flatMap((object) => store.readArchive(object) ?? []);
    const folders = [];
    for (const [name, [archive]] of Map.groupBy(archives, (each) => each.name)) {
      if (archive === undefined || name === current?.name) continue;
      const found = await findObject(kube, store.kind, { namespace, name: archive.store, signal });
      folders.push(`${found === null ? archive.store : store.readPath(found)}/${name}/`);
    }
    if (folders.length === 0) return '';
    const kept = `The files in ${folders.sort().join(' and ')} are kept, and no longer expire. An admin can delete them.`;
    // The name of a deleted database can be used again.
    const isRestorable = objects.some((each) => readBackup(each).status === 'done');
    return isRestorable ? `${kept} To restore it, use its ID: ${id}` : kept;
  } catch (error) {
    // The operation itself has succeeded.
    if (isDenied(error) || isUnserved(error)) return '';
    throw error;
  }
}

export async function listIfServed(
  { kube, signal }: Cluster,
  kind: ObjectKind,
  options: { readonly namespace: string; readonly labelSelector?: string },
): Promise<readonly KubeObject[]> {
  try {
    return (await kube.listAll(kind, { ...options, signal })).items;
  } catch (error) {
    if (isUnserved(error)) return [];
    throw error;
  }
}

function isUnserved(error: unknown): boolean {
  return error instanceof KubeError && error.status === 404;
}
