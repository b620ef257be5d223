/** Fills in the variables of a body that name a database. The rules are in deployment-model. */
import {
  databaseNames,
  databaseProblems,
  fillFromDatabases,
  type VariableUser,
} from '@windlass/deployment-model';
import { WindlassError } from '@windlass/errors';
import { type Caller, toScope } from '../http/caller.ts';
import type { DeploymentDeps } from './dependencies.ts';

export type Filled<Body> = {
  /**
   * Hash the original body instead: a retry must be recognized even if the database has changed.
   */
  readonly filled: Body;
  /** Null if all variables are filled in, and work in the deployment's namespace. */
  readonly checkNamespace: (namespace: string) => WindlassError | null;
};

export async function fillVariables<Body extends VariableUser>(
  deps: Pick<DeploymentDeps, 'readDatabaseConnections'>,
  caller: Caller,
  body: Body,
): Promise<Filled<Body>> {
  const connections = await deps.readDatabaseConnections(toScope(caller), databaseNames(body));
  return {
    filled: fillFromDatabases(body, connections),
    checkNamespace: (namespace) => {
      const fields = databaseProblems(body, connections, namespace);
      if (fields.length === 0) return null;
      const detail = "Some variables can't be filled in from their database.";
      return new WindlassError('validation-failed', detail, { fields });
    },
  };
}
