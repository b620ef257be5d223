/** Adopts a resource that already runs, and gives it back. Both only change its metadata. */
import { citeGuide, fail, ok, type Result } from '@windlass/base';
import { isManaged, labelNames } from '@windlass/kube-model';
import type { Driver } from '../drivers/index.ts';
import {
  type Adopted,
  type ClusterObject,
  DatabaseHealth,
  type DatabaseIdentity,
  type DatabaseSpec,
  databaseLabels,
  defaultSpec,
  parseResourceName,
  restoreTestLabel,
} from '../spec/index.ts';
import { markName, readMark } from './operation-mark.ts';

/** On resources that Windlass hasn't created. Its value is the former name label, or empty. */
const foreignName = 'windlass.dev/adopted';

/**
 * The error follows the name of the resource, for example "is being deleted".
 *
 * @param schedules the objects of the kind `driver.backups.schedules.kind` in its namespace
 * @param backups those with the resource's name
 */
export function readAdoption(
  driver: Driver,
  resource: ClusterObject,
  schedules: readonly ClusterObject[],
  backups: readonly ClusterObject[],
): Result<{ readonly spec: DatabaseSpec; readonly adopted: Adopted }, string> {
  const { metadata } = resource;
  const { name = '', uid = '', generation = 0, ownerReferences: [owner] = [] } = metadata;
  const { spec, health, isPaused } = driver.read(resource);
  if (metadata.deletionTimestamp !== undefined) return fail('is being deleted');
  if (metadata.labels?.[restoreTestLabel] !== undefined)
    return fail(`is the temporary copy of a restore test (see ${citeGuide('backupAndRestore')})`);
  if (owner !== undefined)
    return fail(`belongs to the ${owner.kind} ${owner.name}, which would undo changes`);
  if (parseResourceName(name) !== name) return fail('has a name that is reserved for operations');
  const known = readMark(resource)?.after;
  const { problem, ...more } = driver.adoption.read(resource, schedules, known?.config ?? {});
  if (problem !== null) return fail(problem);
  if (isPaused || health === DatabaseHealth.Provisioning)
    return fail('is being set up or changed by its operator. Try again when that has finished');
  // Labels get copied, so the name must have a suffix too.
  const isOwn = isManaged(metadata) && /-[a-z0-9]{5}$/.test(name);
  const isForeign = !isOwn || metadata.annotations?.[foreignName] !== undefined;
  // They would count as its own backups, and widen its recovery window.
  const isOlder = (backup: ClusterObject) =>
    Date.parse(driver.backups.readBackup(backup).createdAt) <
    Date.parse(metadata.creationTimestamp ?? '');
  const older = isForeign && driver.backups.store !== null ? backups.find(isOlder) : undefined;
  if (older !== undefined)
    return fail(
      `has Backup objects of an earlier Cluster with its name, such as ${older.metadata.name}. Delete them first`,
    );
  return ok({
    spec: { ...defaultSpec, ...spec, ...more },
    adopted: { uid, generation, isForeign },
  });
}

/** Part of a merge patch, in which null removes a key. */
type MetadataPatch = {
  readonly labels: Readonly<Record<string, string | null>>;
  readonly annotations: Readonly<Record<string, string | null>>;
};

/** The labels and annotations of a merge patch that adopts the resource. */
export function toAdoptedMetadata(
  { metadata }: ClusterObject,
  identity: DatabaseIdentity,
  mark: object,
): MetadataPatch {
  const former = !isManaged(metadata) && {
    [foreignName]: metadata.labels?.[labelNames.name] ?? '',
  };
  return { labels: databaseLabels(identity), annotations: { ...mark, ...former } };
}

/** The reverse of `toAdoptedMetadata`. It also removes the last operation. */
export function toUnadoptedMetadata({ metadata }: ClusterObject): MetadataPatch {
  const { managedBy, user, name } = labelNames;
  return {
    labels: {
      [managedBy]: null,
      [user]: null,
      [name]: metadata.annotations?.[foreignName] || null,
    },
    annotations: { [foreignName]: null, [markName]: null },
  };
}
