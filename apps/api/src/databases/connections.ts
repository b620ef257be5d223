/** How to connect to databases, for the `env` of deployments. app.ts passes this to deployments. */
import { type ConnectionInfo, getDriver } from '@windlass/database-model';
import type { DatabaseStore } from '@windlass/database-store';
import type { Scope } from '@windlass/postgres';

type Connection = ConnectionInfo & { readonly namespace: string };

/** Skips databases outside the scope. Null: the address is unknown, as there is no operator yet. */
export async function readConnections(
  databases: Pick<DatabaseStore, 'getDatabase'>,
  scope: Scope,
  names: readonly string[],
): Promise<ReadonlyMap<string, Connection | null>> {
  const connections = new Map<string, Connection | null>();
  for (const name of names) {
    const database = await databases.getDatabase(scope, name);
    // Only names count. An ID would also find deleted databases, and differs between regions.
    if (database?.name !== name) continue;
    const { engine, operator, namespace } = database;
    connections.set(
      name,
      operator && { ...getDriver(engine, operator).connection(database), namespace },
    );
  }
  return connections;
}
