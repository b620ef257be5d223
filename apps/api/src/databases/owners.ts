/** Finds who owns the database of a Secret, account or Service. app.ts passes it to deployments. */
import { possibleResourceNames } from '@windlass/database-model';
import type { DatabaseStore } from '@windlass/database-store';
import type { Transaction } from '@windlass/postgres';

/** Maps each name to the owners of the databases that it may belong to. Skips other names. */
export async function readObjectOwners(
  databases: Pick<DatabaseStore, 'readResourceOwners'>,
  objectNames: readonly string[],
  tx?: Transaction,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const resources = new Set(objectNames.flatMap(possibleResourceNames));
  const owners = await databases.readResourceOwners([...resources], tx);
  return new Map(
    objectNames.flatMap((name) => {
      const users = possibleResourceNames(name).flatMap((resource) => owners.get(resource) ?? []);
      return users.length === 0 ? [] : [[name, users] as const];
    }),
  );
}
