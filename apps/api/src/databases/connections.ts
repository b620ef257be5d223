/** How to connect to databases, for the `env` of deployments. app.ts passes this to deployments. */
import { type ConnectionInfo, getDriver } from '@windlass/database-model';
import type { DatabaseStore } from '@windlass/database-store';
import type { Scope } from '@windlass/postgres';

type Connection = ConnectionInfo & { readonly namespace: string };

/** Databases outside the scope are left out. Null: it has no operator yet, which decides the address. */
export async function readConnections(
  databases: Pick<DatabaseStore, 'getDatabase'>,
  scope: Scope,
  names: readonly string[],
): Promise<ReadonlyMap<string, Connection | null>> {
  const connections = new Map<string, Connection | null>();
  for (const name of names) {
    const database = await databases.getDatabase(scope, name);
    // An ID also finds deleted databases, and means nothing in another region.
    if (database?.name !== name) continue;
    const { engine, operator, namespace } = database;
    connections.set(
      name,
      operator && { ...getDriver(engine, operator).connection(database), namespace },
    );
  }
  return connections;
}
