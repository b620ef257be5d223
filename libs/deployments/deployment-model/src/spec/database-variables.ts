/**
 * Environment variables that reference a database. The API resolves them to `value` or
 * `secretKeyRef`, and keeps the `database` field. So the same spec can be applied again, even in a
 * namespace or region where the database has a different address.
 */
import { canonicalJson, fail, ok, type Result, type SpecProblem } from '@windlass/base';
import { type DatabaseKey, type EnvironmentVariable, listOtherContainers } from '../pod/index.ts';

/** Each one costs a query. */
export const databasesPerSpecMax = 20;

export type DatabaseConnection = Login & {
  readonly namespace: string;
  readonly host: string;
  readonly port: number;
  /** Null if the engine has no named databases. */
  readonly database: string | null;
  /** Null if the database has no read-only login. */
  readonly readOnly: Login | null;
};

type Login = {
  readonly secret: {
    readonly name: string;
    readonly usernameKey: string;
    readonly passwordKey: string;
  };
  readonly urlSecret: { readonly name: string; readonly key: string };
};

/** The databases that the caller can see, by name. Null: its address isn't known yet. */
export type DatabaseConnections = ReadonlyMap<string, DatabaseConnection | null>;

/** A spec or a change. Null removes a field. */
export type VariableUser = {
  readonly env?: readonly EnvironmentVariable[] | null;
} & Partial<Record<'initContainers' | 'containers', readonly Container[] | null>>;

type Container = { readonly name: string; readonly env?: readonly EnvironmentVariable[] };

/** The databases to look up. Any beyond the limit are reported as errors. */
export function databaseNames(spec: VariableUser): readonly string[] {
  const names = listVariables(spec).flatMap(({ variable }) => variable.database?.name ?? []);
  return [...new Set(names)].slice(0, databasesPerSpecMax);
}

/** Its host or Secret. Unlike its name, these differ if a database is deleted and created again. */
export function toDatabaseSource({
  database,
  value,
  ...variable
}: EnvironmentVariable): string | undefined {
  if (database?.key === 'port' || database?.key === 'database') return undefined;
  return value ?? (variable.valueFrom ?? variable).secretKeyRef?.name ?? '';
}

/**
 * Identifies a database by its resource, such as `orders-x7k2p.shop`. All keys of one database give
 * the same ID, because the drivers name its host `RESOURCE[-rw].NAMESPACE.svc`, and its Secrets
 * `RESOURCE-SUFFIX`.
 *
 * @param source from `toDatabaseSource`
 * @param namespace of the deployment
 */
export function toDatabaseId(source: string, namespace: string): string {
  const [name = '', hostNamespace] = source.split('.');
  const isSecret = hostNamespace === undefined;
  const resource = isSecret ? name.replace(/-[^-]+$/, '') : name;
  return `${resource.replace(/(?:-rw)+$/, '')}.${hostNamespace ?? namespace}`;
}

/** Maps the ID of each database that the pods connect to, from `toDatabaseId`, to its name. */
export function listUsedDatabases(
  spec: VariableUser,
  namespace: string,
): ReadonlyMap<string, string> {
  return new Map(
    listVariables(spec).flatMap(({ variable }) => {
      const source = toDatabaseSource(variable);
      if (variable.database === undefined || source === undefined) return [];
      return [[toDatabaseId(source, namespace), variable.database.name]];
    }),
  );
}

/** Maps the URL Secrets that the worker writes to the names of their databases. Only those have the key `url`. */
export function listUrlSecrets(spec: VariableUser): ReadonlyMap<string, string> {
  return new Map(
    listVariables(spec).flatMap(({ variable: { database, secretKeyRef } }) =>
      database?.key === 'url' && secretKeyRef?.key === 'url' && secretKeyRef.name
        ? [[secretKeyRef.name, database.name]]
        : [],
    ),
  );
}

/**
 * Resolves the variables, overwriting earlier values. One that can't be resolved is left unchanged,
 * and `databaseProblems` reports it.
 */
export function fillFromDatabases<Spec extends VariableUser>(
  spec: Spec,
  connections: DatabaseConnections,
): Spec {
  return mapVariables(spec, (variable) => {
    const { value: _value, secretKeyRef: _secretKeyRef, ...others } = variable;
    if (variable.database === undefined) return variable;
    const { name, key, readOnly } = variable.database;
    const connection = connections.get(name);
    const chosen = connection && chooseLogin(connection, readOnly);
    const source = chosen && toSource(chosen, key);
    return source?.ok === true ? { ...others, ...source.value } : variable;
  });
}

/** @param namespace of the deployment */
export function databaseProblems(
  spec: VariableUser,
  connections: DatabaseConnections,
  namespace: string,
): readonly SpecProblem[] {
  const lookedUp = databaseNames(spec);
  return listVariables(spec).flatMap(({ variable: { database }, field }) => {
    if (database === undefined) return [];
    const { name, key } = database;
    const problem = (member: string, message: string) => [
      { field: `${field}.database.${member}`, message },
    ];
    if (!lookedUp.includes(name)) {
      return problem(
        'name',
        `is one too many: a spec can name at most ${databasesPerSpecMax} databases`,
      );
    }
    const connection = connections.get(name);
    if (connection === undefined) return problem('name', describeMissing(name, namespace));
    if (connection === null) {
      return problem('name', `must be a database with an address; ${name} has no operator yet`);
    }
    const chosen = chooseLogin(connection, database.readOnly);
    if (chosen === null) {
      return problem('readOnly', `needs readOnlyLogin: true in the database ${name}`);
    }
    const source = toSource(chosen, key);
    if (!source.ok) return problem('key', source.error);
    if ('value' in source.value || connection.namespace === namespace) return [];
    return problem(
      'name',
      `must be a database in the namespace ${namespace}, because pods can't read Secrets of other namespaces; ${name} is in ${connection.namespace}`,
    );
  });
}

function describeMissing(name: string, namespace: string): string {
  if (name.includes('.')) return `must be a database that you can see, not ${name}`;
  return `must be a database that you can see in ${namespace}, not ${name}. For the host or port of one in another namespace, write ${name}.NAMESPACE`;
}

/** Restores `database` in a spec that was read from the cluster, from the same stored variables. */
export function restoreDatabases<Spec extends VariableUser>(
  spec: Spec,
  stored: VariableUser,
): Spec {
  const known = new Map(
    listVariables(stored).map((it) => [toKey(it.variable, it.container), it.variable.database]),
  );
  return mapVariables(spec, (variable, container) => {
    const database = known.get(toKey(variable, container));
    return database === undefined ? variable : { ...variable, database };
  });
}

/** The connection with the Secrets of the requested login. Null if the database doesn't have it. */
function chooseLogin(
  connection: DatabaseConnection,
  isReadOnly = false,
): DatabaseConnection | null {
  if (!isReadOnly) return connection;
  return connection.readOnly && { ...connection, ...connection.readOnly };
}

function toSource(
  { host, port, database, secret, urlSecret }: DatabaseConnection,
  key: DatabaseKey,
): Result<Pick<EnvironmentVariable, 'value' | 'secretKeyRef'>, string> {
  switch (key) {
    case 'host':
      return ok({ value: host });
    case 'port':
      return ok({ value: String(port) });
    case 'database':
      if (database === null)
        return fail('must not be database, because this engine has no named databases');
      return ok({ value: database });
    case 'username':
      return ok({ secretKeyRef: { name: secret.name, key: secret.usernameKey } });
    case 'password':
      return ok({ secretKeyRef: { name: secret.name, key: secret.passwordKey } });
    case 'url':
      return ok({ secretKeyRef: urlSecret });
    default:
      return key satisfies never;
  }
}

/** Identifies a variable by the fields that are visible in the cluster. */
function toKey(
  { database: _database, ...variable }: EnvironmentVariable,
  container: string,
): string {
  return canonicalJson([container, variable]);
}

type PlacedVariable = {
  readonly variable: EnvironmentVariable;
  readonly container: string;
  /** Its path in the spec, such as `env[0]`. */
  readonly field: string;
};

/** `container` is empty for the main container. */
export function listVariables(spec: VariableUser): PlacedVariable[] {
  return [
    ...listEnv('', '', spec.env ?? []),
    ...listOtherContainers(spec).flatMap(({ container, field }) =>
      listEnv(container.name, `${field}.`, container.env),
    ),
  ];
}

function listEnv(container: string, prefix: string, env: readonly EnvironmentVariable[] = []) {
  return env.map((variable, index) => ({ variable, container, field: `${prefix}env[${index}]` }));
}

function mapVariables<Spec extends VariableUser>(
  spec: Spec,
  change: (variable: EnvironmentVariable, container: string) => EnvironmentVariable,
): Spec {
  const mapped = <User extends Pick<VariableUser, 'env'>>(user: User, name: string) =>
    user.env ? { ...user, env: user.env.map((each) => change(each, name)) } : user;
  const [initContainers, containers] = [spec.initContainers, spec.containers].map((list) =>
    list?.map((each) => mapped(each, each.name)),
  );
  return {
    ...mapped(spec, ''),
    ...(initContainers && { initContainers }),
    ...(containers && { containers }),
  };
}
