/**
 * Finds what the cluster lacks for an operation, so that it is rejected instead of hanging or
 * failing. What can't be read is unknown, not missing: the worker checks it again.
 */
import {
  applyChange,
  type BackupDriver,
  type BackupRequirement,
  type ClusterObject,
  describeMissingOperator,
  findDrivers,
  getDriver,
  OperationType,
  operationRules,
  type SpecChange,
} from '@windlass/database-model';
import type { DatabaseRecord, PlannedOperation } from '@windlass/database-store';
import { WindlassError } from '@windlass/errors';
import { findObject, isDenied, type KubeClient, KubeError } from '@windlass/kube';

type Database = Pick<DatabaseRecord, 'engine' | 'operator' | 'namespace' | 'resourceName' | 'spec'>;

/** The reasons for the user. Null: it is installed, isn't needed, or is unknown. */
export type Missing = { readonly operator: string | null; readonly backups: string | null };

export const nothingMissing: Missing = { operator: null, backups: null };

/** A client waits for the response, and an operation can be accepted without this check. */
const deadlineMs = 2_000;

/** Call it before the transaction, so that no row is locked while the cluster responds. */
export async function findMissing(
  kube: KubeClient | null,
  database: Database | null,
  operation: PlannedOperation,
): Promise<Missing> {
  if (database === null || operationRules[operation.type].isRemoval) return nothingMissing;
  const [operator, backups] = await Promise.all([
    findMissingOperator(kube, database),
    findMissingForOperation(kube, database, operation),
  ]);
  return { operator, backups };
}

/** Like `findMissing`, for a change whose operations aren't planned yet. */
export async function findMissingForChange(
  kube: KubeClient | null,
  database: Database,
  change: SpecChange,
): Promise<Missing> {
  const hasSchedule = applyChange(database.spec, change).backupSchedule !== null;
  const [operator, backups] = await Promise.all([
    findMissingOperator(kube, database),
    hasSchedule ? findMissingForBackups(kube, database) : null,
  ]);
  return { operator, backups };
}

/** @throws `conflict` if an operation of this type needs what is missing */
export function requireInstalled(missing: Missing, type: OperationType): void {
  if (missing.operator !== null) throw new WindlassError('conflict', missing.operator);
  const usesBackups = type === OperationType.Backup || operationRules[type].writesSchedule;
  if (usesBackups && missing.backups !== null) throw new WindlassError('conflict', missing.backups);
}

/** The reason, if the cluster is known to have no operator that could run this database. */
export async function findMissingOperator(
  kube: KubeClient | null,
  { engine, operator }: Pick<Database, 'engine' | 'operator'>,
): Promise<string | null> {
  if (kube === null) return null;
  try {
    for (const { resource } of findDrivers(engine, operator))
      if (await kube.serves(resource, { deadlineMs })) return null;
    return describeMissingOperator(engine, operator);
  } catch (error) {
    if (error instanceof KubeError) return null;
    throw error;
  }
}

/** The reason, if the cluster is known to lack a plugin or a store that backups need. */
export function findMissingForBackups(
  kube: KubeClient | null,
  database: Database,
): Promise<string | null> {
  return findUnmetRequirement(kube, database, (backups, resource) =>
    backups.listScheduleRequirements(resource),
  );
}

/** Like `findMissingForBackups`, but only for what this operation needs. */
export function findMissingForOperation(
  kube: KubeClient | null,
  database: Database,
  operation: PlannedOperation,
): Promise<string | null> {
  // A single backup needs the same as any schedule.
  if (operation.type === OperationType.Backup) return findMissingForBackups(kube, database);
  return findUnmetRequirement(kube, database, (backups, resource) =>
    backups.listRequirements({ ...operation, spec: database.spec }, resource),
  );
}

async function findUnmetRequirement(
  kube: KubeClient | null,
  { engine, operator, namespace, resourceName }: Database,
  listNeeded: (
    backups: BackupDriver,
    resource: ClusterObject | null,
  ) => readonly BackupRequirement[],
): Promise<string | null> {
  if (kube === null || operator === null) return null;
  const { backups, resource: kind } = getDriver(engine, operator);
  if (listNeeded(backups, null).length === 0) return null;
  try {
    // An adopted resource can name its own store.
    const resource = await findObject(kube, kind, {
      namespace,
      name: resourceName,
      deadlineMs,
    }).catch((error: unknown) => {
      // Its kind isn't served.
      if (error instanceof KubeError && error.status === 404) return null;
      throw error;
    });
    for (const each of listNeeded(backups, resource))
      if (await isMissing(kube, namespace, each)) return each.problem;
    return null;
  } catch (error) {
    if (error instanceof KubeError) return null;
    throw error;
  }
}

async function isMissing(kube: KubeClient, namespace: string, requirement: BackupRequirement) {
  // Only the worker has this setting.
  if (requirement.needs === 'encryption-secret') return false;
  const options = { namespace, deadlineMs };
  try {
    if (requirement.needs === 'kind') return !(await kube.serves(requirement.kind, options));
    const { kind, name } = requirement;
    return (await findObject(kube, kind, { ...options, name })) === null;
  } catch (error) {
    // The API has fewer permissions than the worker, but may still be able to check the others.
    if (isDenied(error)) return false;
    throw error;
  }
}
