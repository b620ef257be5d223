/** Checks for requests that use the read-only login, or turn it off. */

import { formatNames } from '@windlass/base';
import { findReadOnlySecrets, type LoginSecrets, type SpecChange } from '@windlass/database-model';
import { adviseMissingLogin } from '@windlass/database-model/diagnosis';
import type { DatabaseRecord } from '@windlass/database-store';
import { WindlassError } from '@windlass/errors';
import { shortName } from '@windlass/team-model';
import type { DatabaseDeps } from './dependencies.ts';
import { toConflict } from './errors.ts';
import { requireNoCopy } from './find.ts';

/** @throws `conflict` if the database has no read-only login */
export function requireReadOnlyLogin(database: DatabaseRecord): LoginSecrets {
  requireNoCopy(database);
  const login = findReadOnlySecrets(database);
  if (login === null) throw toConflict(adviseMissingLogin(database));
  return login;
}

/**
 * The error for a change that would delete the login's Secret while deployments need it. Otherwise
 * null. Call it before the transaction, because it needs a connection of its own.
 */
export async function checkLoginUnused(
  { listSecretUsers }: Pick<DatabaseDeps, 'listSecretUsers'>,
  database: DatabaseRecord | null,
  change: SpecChange,
): Promise<WindlassError | null> {
  if (database === null || change.readOnlyLogin !== false) return null;
  const name = findReadOnlySecrets(database)?.secret.name;
  if (name === undefined) return null;
  const getUsers = await listSecretUsers(database.namespace, [name]);
  const { usedBy } = getUsers(name);
  if (usedBy.length === 0) return null;
  return new WindlassError(
    'conflict',
    `The read-only login is used by ${formatNames(usedBy.map(shortName))}. Remove it from these deployments and apply them first. Then turn it off.`,
  );
}
