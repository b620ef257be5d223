/** Finds what a new database is restored from, and checks that the caller may read it. */

import {
  type Archive,
  checkDatabaseVersion,
  cloudNativePgKinds,
  contradictsStops,
  describeStops,
  Engine,
  findVersionAt,
  getDriver,
  hasVersion,
  isLarger,
  OperationType,
  Operator,
  parseRestore,
  parseVersion,
  planSpec,
  type RecoveryWindow,
  type RestoreRequest,
  type RestoreSource,
  resolveVersion,
} from '@windlass/database-model';
import type { AcceptedPut, DatabaseRecord } from '@windlass/database-store';
import { WindlassError } from '@windlass/errors';
import { type KubeClient, logBytesMax } from '@windlass/kube';
import type { KubeObject } from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
import { clusterDeadlineMs, orUnserved, requireKube } from '../common/cluster/connection.ts';
import { listPods } from '../common/cluster/pods.ts';
import { type Caller, toReadScope, toScope } from '../common/http/caller.ts';
import { nullIfUnavailable } from '../common/use-cases/wait-slots.ts';
import { checkTeamRole } from '../tenancy/authorization/team-roles.ts';
import { readBackups, requireBackup, requireBackupDriver } from './backups.ts';
import type { EngineOffer } from './catalogue.ts';
import type { DatabaseDeps } from './dependencies.ts';
import { requireNoCopy, requireSource } from './find.ts';
import type { CreateDatabaseBody } from './schemas/database.ts';
import type { DatabaseWarning } from './schemas/warnings.ts';

export type Restore = {
  /** Null if the user has named a store. */
  readonly database: DatabaseRecord | null;
  readonly operator: Operator | null;
  readonly from: RestoreSource;
  /** The version of the data; for an archive, its major version. Null if it isn't known. */
  readonly version: string | null;
};

/** Far more than any database has in practice. */
const updatesMax = 100;

function toInvalid(field: string, message: string, detail = "This can't be restored.") {
  return new WindlassError('validation-failed', detail, { fields: [{ field, message }] });
}

/** @throws WindlassError if its fields don't fit together */
export function readRestoreRequest({ restore }: CreateDatabaseBody): RestoreRequest | null {
  const parsed = restore && parseRestore(restore);
  if (parsed?.ok === false) throw toInvalid(parsed.error.field, parsed.error.message);
  return parsed?.value ?? null;
}

/** Null if the body has no `restore`. @param namespace as requested */
export async function findRestore(
  deps: DatabaseDeps,
  caller: Caller,
  body: CreateDatabaseBody,
  namespace: string | undefined,
): Promise<Restore | null> {
  const request = readRestoreRequest(body);
  if (request === null) return null;
  if (request.database === undefined)
    return findInStore(deps, caller, body, request, namespace ?? deps.defaultNamespace);
  const database = await requireSource(deps, caller, request.database, namespace);
  const denial = checkTeamRole(caller, database.namespace, 'deployer');
  if (denial !== null) throw denial;
  requireNoCopy(database);
  if (database.engine !== body.engine) {
    const message = `must be ${database.engine}, as in the backup`;
    throw toInvalid('engine', message, 'The backup is from another engine.');
  }
  if (namespace !== undefined && namespace !== database.namespace) {
    const message = `must be ${database.namespace}, as in the backup`;
    throw toInvalid('namespace', message, 'The backup is in another namespace.');
  }
  const { from, version } =
    requireBackupDriver(database).store === null
      ? await findSnapshot(deps, caller, database, request)
      : await findInArchive(deps, database, request);
  const original = { database: database.name, databaseId: database.id };
  return { database, operator: database.operator, from: { ...from, ...original }, version };
}

export async function listRestoreWarnings(
  deps: DatabaseDeps,
  caller: Caller,
  { config = {} }: CreateDatabaseBody,
  { database, earlier, added }: AcceptedPut,
): Promise<DatabaseWarning[]> {
  const operations = [...earlier, ...added];
  const isRestoring = operations.some(({ type }) => type === OperationType.Create);
  const warnings = isRestoring ? await warnOfSmallerVolumes(deps, caller, database) : [];
  const planned = planSpec(database.spec, operations);
  const message = describeStops(planned);
  const isNews = isRestoring || contradictsStops(planned, config);
  if (message === null || !isNews) return warnings;
  return [...warnings, { code: 'subscriptions-stopped', message }];
}

/** A smaller volume is allowed, because the data may fill a small part of the original's volumes. */
async function warnOfSmallerVolumes(
  { databases }: DatabaseDeps,
  caller: Caller,
  { spec: { restoredFrom, storage } }: DatabaseRecord,
): Promise<DatabaseWarning[]> {
  if (restoredFrom?.databaseId === undefined) return [];
  // The change may already be saved, so this read must not fail the request.
  const original = await nullIfUnavailable(
    databases.getLastDatabase(toReadScope(caller), restoredFrom.databaseId),
  );
  if (original === null || !isLarger(original.spec.storage, storage)) return [];
  const message = `Its storage of ${storage} is less than the ${original.spec.storage} of ${shortName(original.name)}, whose backup it restores. The restore fails if the data doesn't fit.`;
  return [{ code: 'smaller-than-source', message }];
}

async function findSnapshot(
  deps: DatabaseDeps,
  caller: Caller,
  database: DatabaseRecord,
  { backup: name, time }: RestoreRequest,
) {
  const reason = `${database.operator} can only restore a backup`;
  if (time !== undefined) throw toInvalid('restore.time', `must be left out: ${reason}`);
  if (name === undefined)
    throw toInvalid('restore.backup', `is required besides the new database's name: ${reason}`);
  const backup = await requireBackup(requireKube(deps.kube), database, name);
  const updates = await deps.databases.listOperations(
    toScope(caller),
    database.id,
    { type: OperationType.Update },
    { limit: updatesMax, after: null },
  );
  const version = findVersionAt(new Date(backup.createdAt), updates.items, database.spec.version);
  return { from: backup.reference, version };
}

async function findInArchive(
  deps: DatabaseDeps,
  database: DatabaseRecord,
  { backup: name, time }: RestoreRequest,
) {
  const kube = requireKube(deps.kube);
  const { backups, window, resource } = await readBackups(kube, database);
  const named = name === undefined ? null : await requireBackup(kube, database, name);
  const archive = named?.archive ?? window?.archive ?? null;
  if (window === null || archive === null || (named ? named.id : window.earliest) === null) {
    const message =
      'must be a database with a completed backup. For an earlier one with this name, use its ID';
    const detail = `The database ${shortName(database.name)} has no completed backup in its archive.`;
    throw toInvalid('restore.database', message, detail);
  }
  if (time !== undefined) requireInWindow(time, window);
  await requireStore(deps, database.namespace, archive);
  const backup =
    named ?? backups.find((each) => each.status === 'done' && each.archive?.name === archive.name);
  const mark = named ? null : await findMark(kube, database, resource);
  const from = {
    store: archive.store,
    archive: archive.name,
    ...(named?.id && { name: named.reference.name, backupId: named.id }),
    ...(time !== undefined && { time }),
    ...(mark?.archive === archive.name && { mark }),
  };
  return { from, version: backup?.majorVersion?.toString() ?? null };
}

async function findMark(kube: KubeClient, database: DatabaseRecord, resource: KubeObject | null) {
  const { engine, operator, namespace, resourceName, archiveMark } = database;
  if (resource === null || operator === null) return archiveMark;
  const { adoption, backups } = getDriver(engine, operator);
  const pods = await listPods(kube, namespace, adoption.toSelector(resourceName));
  if (pods.length === 0) return archiveMark;
  const source = backups.restore?.findMarkLog({ resource, pods });
  const saved = archiveMark && ({ ...archiveMark, isOutdated: true } as const);
  if (!source) return saved;
  const { pod, ...lines } = source;
  const options = { namespace, ...lines, limitBytes: logBytesMax, deadlineMs: clusterDeadlineMs };
  // A restore is needed most when the original's node is down.
  const log = await kube.podLogs({ name: pod.metadata.name ?? '', ...options }).catch(() => null);
  return backups.restore?.readMark(resource, log?.text ?? '') ?? saved;
}

function requireInWindow(time: string, { earliest, latest }: RecoveryWindow): void {
  const at = new Date(time);
  if (earliest !== null && latest !== null && earliest <= at && at <= latest) return;
  const message =
    latest === null
      ? `must be left out for now: the window starts at ${earliest?.toISOString()}, and no later time is sure to be archived yet`
      : `must be between ${earliest?.toISOString()} and ${latest.toISOString()}. To get all archived data, omit it`;
  throw toInvalid('restore.time', message, 'The time is outside the recovery window.');
}

/** Nothing says whose an archive is. In a shared namespace, users could read each other's. */
async function findInStore(
  deps: DatabaseDeps,
  { role, teams }: Caller,
  { engine, version }: CreateDatabaseBody,
  from: RestoreRequest,
  namespace: string,
): Promise<Restore> {
  if (role !== 'admin' && !teams.own.includes(namespace)) {
    const message = `must be left out: in ${namespace}, only admins can use it. Name a database, or use a namespace of your team`;
    throw new WindlassError('policy-violation', "You can't restore from a store here.", {
      fields: [{ field: 'restore.store', message }],
    });
  }
  if (role !== 'admin' && (await deps.databases.isArchiveHidden(namespace, from.archive ?? ''))) {
    const message = `must not be one of the team that had ${namespace} before. Only an admin can restore it`;
    throw new WindlassError('policy-violation', "You can't restore this archive.", {
      fields: [{ field: 'restore.archive', message }],
    });
  }
  if (engine !== Engine.Postgres)
    throw toInvalid('engine', 'must be postgres to restore from a store');
  if (version === undefined)
    throw toInvalid('version', "is required: the archive's major version, such as 17");
  if (from.time !== undefined && Date.parse(from.time) > Date.now())
    throw toInvalid('restore.time', 'must not be in the future');
  await requireStore(deps, namespace, { store: from.store ?? '' });
  return { database: null, operator: Operator.CloudNativePg, from, version: null };
}

/** Without the store, the operator would wait forever. */
async function requireStore(
  { kube }: DatabaseDeps,
  namespace: string,
  { store }: Pick<Archive, 'store'>,
) {
  const key = { namespace, name: store, deadlineMs: clusterDeadlineMs };
  if ((await orUnserved(requireKube(kube).get(cloudNativePgKinds.stores, key))) !== null) return;
  const message = `must exist: ${namespace} has no ObjectStore ${store}. It needs CloudNativePG and its Barman Cloud plugin`;
  throw toInvalid('restore.store', message);
}

/**
 * An archive needs its own major version. The worker doesn't check the result, so it must be the
 * original's version, or one of the catalogue. Null: the operator's own image.
 */
export function chooseArchiveVersion(
  { database, version: major }: Restore,
  offer: EngineOffer | null,
  requested: string | undefined,
): string | null {
  if (offer === null)
    throw new WindlassError('unavailable', "The versions of CloudNativePG can't be read.");
  const { offers } = offer;
  const current = database?.spec.version ?? null;
  // The name of an image may not show its version.
  const fits = (version: string) =>
    major === null || parseVersion(version) === null || hasVersion(offers, version, major);
  const wanted = requested ?? (current !== null && fits(current) ? current : major);
  if (wanted === null) return null;
  const isCurrent = hasVersion(offers, current, wanted);
  const version = isCurrent && current !== null ? current : resolveVersion(offers, wanted, current);
  if (!fits(version)) throw toInvalid('version', `must be ${major}, as in the backup`);
  if (isCurrent) return version;
  if (offers.length === 0 && /^[\d.]+$/.test(wanted)) return null;
  const problem =
    offers.length === 0
      ? 'must be a number, such as 17'
      : checkDatabaseVersion(offers, version, null);
  if (problem !== null) throw toInvalid('version', problem);
  return version;
}
