/** Fills in the variables of a body that name a database. The rules are in deployment-model. */
import {
  databaseNames,
  databaseProblems,
  fillFromDatabases,
  listVariables,
  type VariableUser,
} from '@windlass/deployment-model';
import { WindlassError } from '@windlass/errors';
import type { Transaction } from '@windlass/postgres';
import { type Caller, toScope } from '../common/http/caller.ts';
import type { DeploymentDeps } from './dependencies.ts';

type Filled<Body> = {
  /**
   * Hash the original body instead: a retry must be recognized even if the database has changed.
   */
  readonly filled: Body;
  /** Null if all variables are filled in, and work in the deployment's namespace. */
  readonly error: WindlassError | null;
};

/**
 * A name keeps its database for as long as that database exists, even if a nearer one gets the name.
 *
 * @param deployment `spec` is the present one, if any. The databases of `namespace` come first.
 */
export async function fillVariables<Body extends VariableUser>(
  deps: Pick<DeploymentDeps, 'readDatabaseConnections'>,
  caller: Caller,
  body: Body,
  { namespace, spec = {} }: { readonly namespace: string; readonly spec?: VariableUser },
  tx?: Transaction,
): Promise<Filled<Body>> {
  const names = databaseNames(body);
  const read = (wanted: readonly string[], from: string) =>
    deps.readDatabaseConnections(toScope(caller), wanted, from, tx);
  const connections = new Map(await read(names, namespace));
  for (const [name, host] of listDatabaseHosts(spec)) {
    const hasOtherMatch = connections.has(name) && connections.get(name)?.host !== host;
    if (!hasOtherMatch) continue;
    const [, hostNamespace = namespace] = host.split('.');
    const present = (await read([name], hostNamespace)).get(name);
    if (present?.host === host) connections.set(name, present);
  }
  const fields = databaseProblems(body, connections, namespace);
  const detail = "Some variables can't be filled in from their database.";
  return {
    filled: fillFromDatabases(body, connections),
    error: fields.length === 0 ? null : new WindlassError('validation-failed', detail, { fields }),
  };
}

/** By the database's name. Only a host, such as `orders-x7k2p.shop.svc`, can be in another namespace. */
function listDatabaseHosts(spec: VariableUser): ReadonlyMap<string, string> {
  const hosts = new Map<string, string>();
  for (const { variable } of listVariables(spec)) {
    const { database, value } = variable;
    if (database?.key === 'host' && value !== undefined) hosts.set(database.name, value);
  }
  return hosts;
}
