/** A deployment as a document of `windlass apply`. The CLI and the console show the same one. */
import { isObject } from '@windlass/base';
import { shortName } from '@windlass/team-model';
import type { Schemas } from './calls.ts';
import { escapePlaceholders } from './placeholders.ts';

/** Replaces each variable that names a database, in all containers. */
export function mapDatabaseVariables(
  container: object,
  change: (variable: Readonly<Record<string, unknown>>, database: string) => object,
): Record<string, unknown> {
  const changed: Record<string, unknown> = { ...container };
  const { env } = changed;
  if (Array.isArray(env)) {
    changed['env'] = env.map((variable: unknown) =>
      isObject(variable) && isObject(variable['database'])
        ? change(variable, String(variable['database']['name']))
        : variable,
    );
  }
  for (const name of ['containers', 'initContainers']) {
    const list = changed[name];
    if (!Array.isArray(list)) continue;
    changed[name] = list.map((each: unknown) =>
      isObject(each) ? mapDatabaseVariables(each, change) : each,
    );
  }
  return changed;
}

/** Omits the fields that operations set, and the hosts and Secrets of this region's databases. */
export function deploymentDocument(
  request: Pick<Schemas['DeploymentRequest'], 'identifier' | 'namespace'> & {
    readonly spec: Readonly<Record<string, unknown>>;
  },
): object {
  const { paused: _paused, restartedAt: _restartedAt, ...spec } = request.spec;
  const portable = mapDatabaseVariables(spec, ({ name, database }) => ({ name, database }));
  return {
    deployment: shortName(request.identifier),
    namespace: request.namespace,
    ...sortFields(escapePlaceholders(portable)),
  };
}

/** PostgreSQL's jsonb sorts keys by length. Sort them alphabetically, with the name first. */
function sortFields(fields: Readonly<Record<string, unknown>>): object {
  const first = ['name', 'image', 'replicas'].filter((name) => name in fields);
  const names = new Set([...first, ...Object.keys(fields).toSorted()]);
  return Object.fromEntries([...names].map((name) => [name, sortValue(fields[name])]));
}

function sortValue(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sortValue);
  return isObject(value) ? sortFields(value) : value;
}
