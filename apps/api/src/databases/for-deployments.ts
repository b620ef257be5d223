/** What the endpoints of deployments need to know about databases. app.ts connects the two. */
import {
  archiveDelayMs,
  type ConnectionInfo,
  findForeignDriver,
  getDriver,
  Operator,
  possibleResourceNames,
} from '@windlass/database-model';
import type { DatabaseStore } from '@windlass/database-store';
import type { RestoreOptions } from '@windlass/deployment-model/diagnosis';
import type { Scope, Transaction } from '@windlass/postgres';

/** Maps each name to the owners of the namespace's databases that it may belong to. Skips other names. */
export async function readObjectOwners(
  databases: Pick<DatabaseStore, 'readResourceOwners'>,
  namespace: string,
  objectNames: readonly string[],
  tx?: Transaction,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const resources = new Set(objectNames.flatMap(possibleResourceNames));
  const owners = await databases.readResourceOwners(namespace, [...resources], tx);
  return new Map(
    objectNames.flatMap((name) => {
      const users = possibleResourceNames(name).flatMap((resource) => {
        const owner = owners.get(resource);
        // An adopted `orders` has `orders-app`, but not `orders-uploads`.
        const suffixes = owner && findForeignDriver(owner)?.derivedSuffixes;
        return owner && (suffixes?.test(name.slice(resource.length)) ?? true) ? [owner.userId] : [];
      });
      return users.length === 0 ? [] : [[name, users] as const];
    }),
  );
}

type Connection = ConnectionInfo & { readonly namespace: string };

/** Skips databases outside the scope. Null: the address is unknown, as there is no operator yet. */
export async function readConnections(
  databases: Pick<DatabaseStore, 'resolveDatabase'>,
  scope: Scope,
  names: readonly string[],
  from: string,
  tx?: Transaction,
): Promise<ReadonlyMap<string, Connection | null>> {
  const connections = new Map<string, Connection | null>();
  for (const name of names) {
    const database = await databases.resolveDatabase(scope, name, from, tx);
    if (database === null) continue;
    const { engine, operator, namespace } = database;
    connections.set(
      name,
      operator && { ...getDriver(engine, operator).connection(database), namespace },
    );
  }
  return connections;
}

/** Skips databases outside the scope. */
export async function readRestoreOptions(
  databases: Pick<DatabaseStore, 'resolveDatabase'>,
  scope: Scope,
  names: readonly string[],
  from: string,
): Promise<RestoreOptions> {
  const options = [];
  for (const variable of new Set(names)) {
    const database = await databases.resolveDatabase(scope, variable, from);
    if (database === null) continue;
    const { name, namespace, operator, spec } = database;
    const hasArchive = operator === Operator.CloudNativePg && spec.backupSchedule !== null;
    options.push([
      variable,
      { name, namespace, delayMs: hasArchive ? archiveDelayMs : null },
    ] as const);
  }
  return new Map(options);
}
