/**
 * What each route declares in its `config`, so that you can read there who may call it:
 *
 *     role: 'responder',
 *     furtherRole: needsDeployerToAcceptRisk,
 *     target: { kind: 'deployment', name: 'path.id' },
 *     previews: 'while-open',
 *
 * Read next: authorize.ts, the hook that applies it.
 */
import { assert, isObject } from '@windlass/base';
import { splitIdentifier, type TeamRole } from '@windlass/team-model';
import type { FastifyContextConfig, FastifyRequest, RouteOptions } from 'fastify';

export type Declaration = {
  /**
   * The lowest role in the target's namespace. Admins have every role, and so does the creator of a
   * resource in a shared namespace. Global viewers count as readers everywhere.
   *
   * - `none`: every user may call it, because it shows nothing of a team.
   * - `viewer`: only global viewers and admins may call it.
   */
  readonly role: TeamRole | 'none' | 'viewer';
  /** A lower role that is enough in an open preview. The request then reaches no other namespace. */
  readonly roleInOpenPreview?: TeamRole;
  /** A higher role that some requests need, or else null. It gets the validated request. */
  readonly furtherRole?: (request: never) => FurtherRole | null | Promise<FurtherRole | null>;
  readonly target: TargetDeclaration;
  /** A function chooses the rule from the validated request. */
  readonly previews: PreviewRule | ((request: never) => PreviewRule);
};

/** @property reason a sentence for the denial, if the role isn't obvious */
export type FurtherRole = { readonly role: TeamRole; readonly reason?: string };

/**
 * Whether a request works in a namespace of a pool. `X-Preview-ID` always confines it to one.
 *
 * - `allowed`: also while no preview is open, as reads and deletions are. But an ID must be that of an open one.
 * - `while-open`: only while a preview is open.
 * - `even-if-closed`: like `allowed`, but also with the ID of a preview that is still being cleaned up.
 * - `never`: with the reason.
 *
 * An `occupied` namespace has no preview. There, only owners may do what usually needs a deployer.
 */
export type PreviewRule = 'allowed' | 'while-open' | 'even-if-closed' | { readonly never: string };

/** A part of a request, such as `path.id` or `body.restore.database`. */
type Field = `${'path' | 'query' | 'body'}.${string}`;

export type TargetDeclaration = {
  /**
   * - `deployment` and `database` take either form of a name, and `database` also takes an ID.
   * - `request` and `dead-letter` stand for their deployment, and `operation` for its database.
   * - `new-deployment` is never an existing one, so it needs no query.
   * - `none` has no single target. The scope filters what such a route reads.
   */
  readonly kind:
    | 'deployment'
    | 'new-deployment'
    | 'request'
    | 'dead-letter'
    | 'database'
    | 'operation'
    | 'secret'
    | 'lock'
    | 'preview'
    | 'none';
  readonly name?: Field;
  /** The namespace in a long name takes precedence. Without either, it is that of the resource. */
  readonly namespace?: Field;
  /** Only for previews. */
  readonly pool?: Field;
  /** If there is no such resource, the request creates it, by default in the default namespace. In a preview, it needs a long name. */
  readonly creates?: true;
  /** The source of a copy. Its namespace replaces the default one. */
  readonly copyOf?: Field;
};

declare module 'fastify' {
  interface FastifyContextConfig extends Partial<Declaration> {}
}

/** The parts of a request that can have a field. `body` is undefined until it was read. */
export type RequestParts = Pick<FastifyRequest, 'params' | 'query' | 'body'>;

/** @throws AssertionError if a part is missing. `checkDeclaration` rules that out at startup */
export function getDeclaration(config: FastifyContextConfig): Declaration {
  const { role, roleInOpenPreview, furtherRole, target, previews } = config;
  assert(role !== undefined, 'a route must declare its role');
  assert(target !== undefined, 'a route must declare its target');
  assert(previews !== undefined, 'a route must declare whether previews allow it');
  return {
    role,
    target,
    previews,
    ...(roleInOpenPreview && { roleInOpenPreview }),
    ...(furtherRole && { furtherRole }),
  };
}

/** Returns the schema that was added with this `$id`. */
type GetSchema = (id: string) => unknown;

/** For `onRoute`. @throws Error that names the route, and what its declaration lacks */
export function checkDeclaration(route: RouteOptions, getSchema: GetSchema): void {
  const problem = findProblem(route, getSchema);
  if (problem === null) return;
  const title = `${String(route.method)} ${route.url}`;
  throw new Error(`${title}: ${problem}. See docs/internals/add-an-endpoint.md.`);
}

function findProblem({ config = {}, schema = {} }: RouteOptions, getSchema: GetSchema) {
  const { role, target, previews, action } = config;
  if (role === undefined || target === undefined || previews === undefined) {
    return 'its config must declare role, target and previews';
  }
  const { kind, name, namespace, pool, copyOf } = target;
  const parts = {
    properties: { path: schema.params, query: schema.querystring, body: schema.body },
  };
  const fields = [name, namespace, pool, copyOf].filter((field) => field !== undefined);
  const unknown = fields.find((field) => !hasField(parts, field.split('.'), getSchema));
  if (unknown !== undefined) return `its target is in ${unknown}, which its schema doesn't have`;
  if (kind === 'none') return null;
  if (name === undefined && namespace === undefined) return 'its target must have a name';
  return action === undefined ? 'its config must have an action for the audit trail' : null;
}

function hasField(schema: unknown, keys: readonly string[], getSchema: GetSchema): boolean {
  if (!isObject(schema)) return false;
  const { $ref, properties } = schema;
  if (typeof $ref === 'string') return hasField(getSchema($ref.replace('#', '')), keys, getSchema);
  const [key, ...rest] = keys;
  return key === undefined || (isObject(properties) && hasField(properties[key], rest, getSchema));
}

/** The lowest role in a team that the route accepts. */
export function getRouteRole({ role }: Pick<Declaration, 'role'>): TeamRole {
  return role === 'none' || role === 'viewer' ? 'reader' : role;
}

/** Null unless the field is a string. The request needn't be validated yet. */
export function readField(request: RequestParts, field: Field | undefined): string | null {
  if (field === undefined) return null;
  let value: unknown = { path: request.params, query: request.query, body: request.body };
  for (const key of field.split('.')) value = isObject(value) ? value[key] : undefined;
  return typeof value === 'string' ? value : null;
}

/** A target as the client has written it. */
export type WrittenTarget = {
  /** As in `Target`, but never changed to another form. */
  readonly name: string;
  /** Null unless the request names one. */
  readonly namespace: string | null;
};

/** Needs no I/O. Before the body is read, it only finds what the path and the query have. */
export function readTarget(declared: TargetDeclaration, request: RequestParts): WrittenTarget {
  const name = readField(request, declared.name);
  const namespace = readField(request, declared.namespace);
  const join = (parent: string | null) => [parent, name].filter((part) => part !== null).join('/');
  switch (declared.kind) {
    case 'deployment':
    case 'new-deployment':
    case 'database':
      return { name: name ?? '', namespace: splitIdentifier(name ?? '').namespace ?? namespace };
    case 'secret':
      return { name: join(namespace), namespace };
    case 'preview':
      return { name: join(readField(request, declared.pool)), namespace: null };
    case 'lock':
      return { name: name ?? '', namespace: /^([^/]+)\//.exec(name ?? '')?.[1] ?? null };
    case 'request':
    case 'dead-letter':
    case 'operation':
    case 'none':
      return { name: name ?? '', namespace };
    default:
      return declared.kind satisfies never;
  }
}
