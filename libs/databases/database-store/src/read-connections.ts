import {
  type ConnectionInfo,
  findReadOnlySecrets,
  getDriver,
  type LoginSecrets,
} from '@windlass/database-model';
import type { Transaction } from '@windlass/postgres';
import type { Scope } from '@windlass/team-model';
import type { DatabaseStore } from './store.ts';

type Connection = ConnectionInfo & {
  readonly namespace: string;
  readonly readOnly: LoginSecrets | null;
};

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
    const readOnly = findReadOnlySecrets(database);
    connections.set(
      name,
      operator && { ...getDriver(engine, operator).connection(database), namespace, readOnly },
    );
  }
  return connections;
}
