/** Orders deployments so that none gets new code before its database has been migrated. */
import { mapDatabaseVariables } from '@windlass/api-client';
import { isObject, splitIdentifier } from '@windlass/base';

type Deployment = { readonly name: string; readonly body: Readonly<Record<string, unknown>> };

/** `namespace` is null if only the API knows it. The database may then be in any namespace. */
type Database = { readonly name: string; readonly namespace: string | null };

/**
 * Moves each deployment behind the last one that has a release and shares a database with it. All
 * others keep their order. So do those with a release, which would otherwise wait for each other.
 */
export function orderByReleases<Each extends Deployment>(deployments: readonly Each[]): Each[] {
  const ordered: Each[] = [];
  let waiting: Each[] = [];
  for (const [index, deployment] of deployments.entries()) {
    const laterReleases = deployments.slice(index + 1).filter(hasRelease);
    const mustWait = (each: Each) => laterReleases.some((other) => shareDatabase(each, other));
    if (hasRelease(deployment)) {
      ordered.push(deployment, ...waiting.filter((each) => !mustWait(each)));
      waiting = waiting.filter(mustWait);
    } else if (mustWait(deployment)) waiting.push(deployment);
    else ordered.push(deployment);
  }
  return ordered;
}

function hasRelease({ body }: Deployment): boolean {
  return isObject(body['release']);
}

function shareDatabase(left: Deployment, right: Deployment): boolean {
  const others = listDatabases(right);
  return listDatabases(left).some((each) => others.some((other) => mayBeSame(each, other)));
}

function mayBeSame(left: Database, right: Database): boolean {
  const isUnknown = left.namespace === null || right.namespace === null;
  return left.name === right.name && (isUnknown || left.namespace === right.namespace);
}

/** Those of all containers. Jobs and the release have no variables of their own. */
function listDatabases({ name: identifier, body }: Deployment): Database[] {
  const names = new Set<string>();
  mapDatabaseVariables(body, (variable, name) => {
    names.add(name);
    return variable;
  });
  const { namespace } = body;
  const own = typeof namespace === 'string' ? namespace : splitIdentifier(identifier).namespace;
  return [...names].map((name) => {
    const database = splitIdentifier(name);
    return { ...database, namespace: database.namespace ?? own };
  });
}
