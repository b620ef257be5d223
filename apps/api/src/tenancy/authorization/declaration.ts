/**
 * What each route declares in its `config`, so that you can read there who may call it:
 *
 *     role: 'responder',
 *     furtherRole: requireDeployerToAcceptRisk,
 *     target: { kind: 'deployment', name: 'path.id' },
 *     previews: 'while-open',
 *
 * Read next: authorize.ts, the hook that applies it.
 */
import { assert, isObject, splitIdentifier, type TeamRole } from '@windlass/base';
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
 * - `always`: also while no preview is open, as reads and deletions do. An ID must be that of an open one.
 * - `while-open`: only while a preview is open.
 * - `while-closing`: like `always`, but also with the ID of a preview that is being closed.
 * - `never`: with the reason.
 *
 * An `occupied` namespace has no preview. There, only owners may do what usually needs a deployer.
 */
export type PreviewRule = 'always' | 'while-open' | 'while-closing' | { readonly never: string };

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
  /** The namespace in a long name takes precedence. */
  readonly namespace?: Field;
  /** Only for previews. */
  readonly pool?: Field;
  /** If there is no such resource, the request creates it, by default in the default namespace. */
  readonly creates?: true;
  /** The database in whose namespace a copy is created by default. */
  readonly copyOf?: Field;
};

declare module 'fastify' {
  interface FastifyContextConfig extends Partial<Declaration> {}
}

/** The parts of a request that can have a field. `body` is undefined until it was read. */
export type RequestParts = Pick<FastifyRequest, 'params' | 'query' | 'body'>;

/** @throws AssertionError if a part is missing. `checkDeclaration` rules that out at startup */
export function getDeclaration(config: FastifyContextConfig): Declaration {
  const { role, furtherRole, target, previews } = config;
  assert(role !== undefined, 'a route must declare its role');
  assert(target !== undefined, 'a route must declare its target');
  assert(previews !== undefined, 'a route must declare whether previews allow it');
  return { role, target, previews, ...(furtherRole && { furtherRole }) };
}

/** For `onRoute`. @throws Error that names the route, and what its declaration lacks */
export function checkDeclaration({ method, url, config = {} }: RouteOptions): void {
  const problem = findProblem(config, url.split('/'));
  if (problem === null) return;
  throw new Error(`${String(method)} ${url}: ${problem}. See docs/internals/add-an-endpoint.md.`);
}

function findProblem(config: FastifyContextConfig, segments: readonly string[]): string | null {
  const { role, target, previews, action } = config;
  if (role === undefined || target === undefined || previews === undefined) {
    return 'its config must declare role, target and previews';
  }
  const { kind, name, namespace, pool } = target;
  const inPath = [name, namespace, pool].filter((field) => field?.startsWith('path.'));
  const unknown = inPath.find((field) => !segments.includes(`:${field?.slice('path.'.length)}`));
  if (unknown !== undefined) return `its target is in ${unknown}, which the path doesn't have`;
  if (kind === 'none') return null;
  if (name === undefined && namespace === undefined) return 'its target must have a name';
  return action === undefined ? 'its config must have an action for the audit trail' : null;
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
