/** What the endpoints of deployments need to know about databases. app.ts connects the two. */

import {
  archiveDelayMs,
  findForeignDriver,
  findReadOnlySecrets,
  Operator,
  possibleResourceNames,
} from '@windlass/database-model';
import { findLockWaits, findOutage } from '@windlass/database-model/diagnosis';
import type { DatabaseRecord, DatabaseStore } from '@windlass/database-store';
import type { RestoreOptions } from '@windlass/deployment-model/diagnosis';
import { type LockWaits, type Outage, problemThresholds } from '@windlass/diagnosis';
import type { KubeClient } from '@windlass/kube';
import type { Transaction } from '@windlass/postgres';
import type { Scope } from '@windlass/team-model';
import { qualifyName } from '@windlass/team-model';
import { readDetail } from '../common/use-cases/reports.ts';
import { readBackups } from './backups.ts';
import { type DatabaseSummary, summarizeDatabase } from './schemas/database.ts';

/** Maps each name to the namespace's databases that it may belong to. Skips other names. */
export async function readObjectOwners(
  databases: Pick<DatabaseStore, 'readResourceOwners'>,
  namespace: string,
  objectNames: readonly string[],
  tx?: Transaction,
): Promise<ReadonlyMap<string, readonly { userId: string; name: string }[]>> {
  const resources = new Set(objectNames.flatMap(possibleResourceNames));
  const owners = await databases.readResourceOwners(namespace, [...resources], tx);
  return new Map(
    objectNames.flatMap((name) => {
      const users = possibleResourceNames(name).flatMap((resource) => {
        const owner = owners.get(resource);
        if (owner === undefined) return [];
        return hasObject({ ...owner, resourceName: resource }, name) ? [owner] : [];
      });
      return users.length === 0 ? [] : [[name, users] as const];
    }),
  );
}

type Owner = Parameters<typeof findReadOnlySecrets>[0] & Pick<DatabaseRecord, 'adopted'>;

/** @param name starts with the name of the database's resource */
function hasObject(owner: Owner, name: string): boolean {
  // An adopted `orders` has `orders-app`, but not `orders-uploads`.
  const suffixes = findForeignDriver(owner)?.derivedSuffixes;
  const isDerived = suffixes?.test(name.slice(owner.resourceName.length)) ?? true;
  return isDerived || name === findReadOnlySecrets(owner)?.secret.name;
}

/** The name of a database's Secret or Service adds at most two words to that of its resource. */
const resourcesPerReferenceMax = 3;

/**
 * The current or last outage of each database in the scope, by reference. Takes two queries.
 *
 * @param references Secrets and Services, each as `NAME.NAMESPACE`
 */
export async function readOutages(
  databases: Pick<DatabaseStore, 'readByResources'>,
  scope: Scope,
  references: readonly string[],
  nowMs: number,
): Promise<ReadonlyMap<string, Outage>> {
  const outages = new Map<string, Outage>();
  for (const found of await readReferenced(databases, scope, references)) {
    const outage = findOutage(found, nowMs);
    if (outage === null) continue;
    for (const reference of found.references) outages.set(reference, outage);
  }
  return outages;
}

/** Like `readOutages`, but lists the databases in which queries wait for locks. */
export async function readLockWaits(
  databases: Pick<DatabaseStore, 'readByResources'>,
  scope: Scope,
  references: readonly string[],
  nowMs: number,
): Promise<readonly LockWaits[]> {
  const found = await readReferenced(databases, scope, references);
  return found
    .filter((each) => each.references.length > 0)
    .flatMap(({ database }) => findLockWaits(database, nowMs) ?? []);
}

/** Like `readOutages`, but returns the databases. All references to one share the same object. */
export async function readUsedDatabases(
  databases: Pick<DatabaseStore, 'readByResources'>,
  scope: Scope,
  references: readonly string[],
): Promise<ReadonlyMap<string, DatabaseSummary>> {
  const summaries = new Map<string, DatabaseSummary>();
  for (const found of await readReferenced(databases, scope, references)) {
    // Another database may have its name by now.
    if (found.database.status === 'gone') continue;
    const summary = summarizeDatabase(found.database);
    for (const reference of found.references) summaries.set(reference, summary);
  }
  return summaries;
}

/** Each database with its recent operations, and with the references that belong to it. */
async function readReferenced(
  databases: Pick<DatabaseStore, 'readByResources'>,
  scope: Scope,
  references: readonly string[],
) {
  const candidates = [...new Set(references)].flatMap((reference) => {
    const [name = '', namespace = ''] = reference.split('.');
    return possibleResourceNames(name)
      .slice(-resourcesPerReferenceMax)
      .map((resourceName) => ({ reference, name, namespace, resourceName }));
  });
  const found = await databases.readByResources(scope, candidates, problemThresholds.failureMs);
  const byResource = Map.groupBy(candidates, (each) =>
    qualifyName(each.resourceName, each.namespace),
  );
  return found.map(({ database, operations }) => {
    const { resourceName, namespace, operator } = database;
    const own = (byResource.get(qualifyName(resourceName, namespace)) ?? []).filter(({ name }) => {
      const isKubeDbService = operator === Operator.KubeDb && name === resourceName;
      return isKubeDbService || hasObject(database, name);
    });
    return { database, operations, references: own.map(({ reference }) => reference) };
  });
}

/** Skips databases outside the scope. */
export async function readRestoreOptions(
  databases: Pick<DatabaseStore, 'resolveDatabase'>,
  kube: KubeClient | null,
  scope: Scope,
  names: readonly string[],
  from: string,
): Promise<RestoreOptions> {
  const read = async (variable: string) => {
    const database = await databases.resolveDatabase(scope, variable, from);
    if (database === null) return [];
    const { name, namespace } = database;
    return [[variable, { name, namespace, ...(await readCoverage(kube, database)) }] as const];
  };
  return new Map((await Promise.all([...new Set(names)].map(read))).flat());
}

/** How far back the backups and the archive of a database reach. */
async function readCoverage(kube: KubeClient | null, database: DatabaseRecord) {
  const found =
    kube && (await readDetail(() => readBackups(kube, database), 'reading the backups'));
  if (found === null) return estimateCoverage(database);
  const oldest = found.backups.findLast(({ status }) => status === 'done');
  const since = found.window?.isArchiving ? found.window.earliest : null;
  return {
    backupsSince: oldest === undefined ? null : new Date(oldest.createdAt),
    archive: since === null ? null : { since, delayMs: archiveDelayMs },
  };
}

/** Without the cluster, the record only tells whether there may be backups. */
function estimateCoverage({ operator, spec, lastBackupAt, createdAt }: DatabaseRecord) {
  const isScheduled = spec.backupSchedule !== null;
  const hasArchive = isScheduled && operator === Operator.CloudNativePg;
  return {
    backupsSince: isScheduled || lastBackupAt !== null ? createdAt : null,
    archive: hasArchive ? { since: createdAt, delayMs: archiveDelayMs } : null,
  };
}
