/** Finds the database or operation in a path. Those outside the scope are a 404. */
import { type Driver, describeCopy, findForeignDriver, getDriver } from '@windlass/database-model';
import type { DatabaseOperation, DatabaseRecord } from '@windlass/database-store';
import { WindlassError } from '@windlass/errors';
import { type Caller, toReadScope, toScope } from '../common/http/caller.ts';
import type { DatabaseDeps } from './dependencies.ts';
import { noDatabase, noOperation } from './errors.ts';

/** By ID or name. @throws `not-found`, also outside the scope */
export async function requireDatabase(
  { databases }: Pick<DatabaseDeps, 'databases'>,
  caller: Caller,
  target: string,
): Promise<DatabaseRecord> {
  const database = await databases.getDatabase(toScope(caller), target);
  if (database === null) throw noDatabase(target);
  return database;
}

/**
 * The database that backups belong to. It may be deleted, because backups outlive it. The caller's
 * role must not change what a name means, so they may only be a reader there.
 */
export async function requireSource(
  { databases }: Pick<DatabaseDeps, 'databases'>,
  caller: Caller,
  target: string,
  from?: string,
): Promise<DatabaseRecord> {
  const database = await databases.getLastDatabase(toReadScope(caller), target, from);
  if (database === null) throw noDatabase(target);
  return database;
}

/** Nobody may come to depend on the copy of a restore test. @throws `conflict` for such a copy */
export function requireNoCopy({ testOf, spec }: DatabaseRecord): void {
  if (testOf !== null) throw new WindlassError('conflict', describeCopy(spec));
}

/** Operators set this label on everything that belongs to a resource. */
export function toPodSelector(database: DatabaseRecord): string {
  const selector = findForeignDriver(database)?.toSelector(database.resourceName);
  return selector ?? `app.kubernetes.io/instance=${database.resourceName}`;
}

type RunningDatabase = { readonly database: DatabaseRecord; readonly driver: Driver };

/** @throws WindlassError if there is no such database, or no operator runs it yet */
export async function requireRunning(
  deps: DatabaseDeps,
  caller: Caller,
  target: string,
): Promise<RunningDatabase> {
  const database = await requireDatabase(deps, caller, target);
  if (database.operator === null) {
    throw new WindlassError('conflict', 'The cluster has no operator for this database yet.');
  }
  return { database, driver: getDriver(database.engine, database.operator) };
}

/** @throws `not-found`, also outside the scope */
export async function requireOperation(
  { databases }: DatabaseDeps,
  caller: Caller,
  id: string,
): Promise<DatabaseOperation> {
  const operation = await databases.getOperation(toScope(caller), id);
  if (operation === null) throw noOperation(id);
  return operation;
}
