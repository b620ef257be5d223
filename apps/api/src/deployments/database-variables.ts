/** Fills in the variables of a body that name a database. The rules are in deployment-model. */
import {
  databaseNames,
  databaseProblems,
  fillFromDatabases,
  type VariableUser,
} from '@windlass/deployment-model';
import { WindlassError } from '@windlass/errors';
import type { Transaction } from '@windlass/postgres';
import { toReadScope } from '../common/http/caller.ts';
import type { Command } from '../common/use-cases/command.ts';
import type { DeploymentDeps } from './dependencies.ts';

type Filled<Body> = {
  /**
   * Hash the original body instead: a retry must be recognized even if the database has changed.
   */
  readonly filled: Body;
  /** Null if all variables are filled in, and work in the deployment's namespace. */
  readonly error: WindlassError | null;
};

/** A plain name only finds a database in the deployment's `namespace`. */
export async function fillVariables<Body extends VariableUser>(
  deps: Pick<DeploymentDeps, 'readDatabaseConnections'>,
  { caller }: Pick<Command, 'caller'>,
  body: Body,
  { namespace }: { readonly namespace: string },
  tx?: Transaction,
): Promise<Filled<Body>> {
  const names = databaseNames(body);
  const connections = await deps.readDatabaseConnections(toReadScope(caller), names, namespace, tx);
  const fields = databaseProblems(body, connections, namespace);
  const detail = "Some variables can't be filled in from their database.";
  return {
    filled: fillFromDatabases(body, connections),
    error: fields.length === 0 ? null : new WindlassError('validation-failed', detail, { fields }),
  };
}
