/** Resolves names to resources. `checkout` can also be written as `deployment/checkout`. */

import { bodyOf, type Schemas } from '@windlass/api-client';
import { isUuid } from '@windlass/base';
import { qualifyName, splitIdentifier, type TeamRole } from '@windlass/team-model';
import { Failure, isProblem, orNull } from '../failure.ts';
import type { Session } from '../session.ts';

/** `name` is the identifier. */
export type Owner = { readonly kind: 'deployment' | 'database'; readonly name: string };

/** For a command with many names. The API would queue further reads of one user. */
export const REQUESTS_AT_ONCE_MAX = 8;

const shortKinds: Readonly<Record<string, string>> = { db: 'database', deploy: 'deployment' };

export function splitName(text: string): { readonly kind: string | null; readonly name: string } {
  const [, kind, name = text] =
    /^(deployment|deploy|database|db|stream)s?\/(.*)$/s.exec(text) ?? [];
  // In a URL, these would lead to another path.
  if (/^\.{0,2}$/.test(name)) throw new Failure('usage', `"${text}" is not a valid name.`);
  return { kind: kind === undefined ? null : (shortKinds[kind] ?? kind), name };
}

/** The API uses these paths for lists, such as /databases/engines. */
const reservedNames = { deployment: 'requests', database: 'engines', stream: null };

export function parseName(expectedKind: Owner['kind'] | 'stream', text: string): string {
  const { kind, name } = splitName(text);
  if (name === reservedNames[expectedKind]) {
    throw new Failure('usage', `The name "${name}" is reserved.`);
  }
  if (kind === null || kind === expectedKind) return name;
  const notes = kind === 'database' ? ['For databases, see `windlass db --help`.'] : [];
  throw new Failure('usage', `This command expects a ${expectedKind}, not a ${kind}.`, { notes });
}

/**
 * For /overview and /why. A command doesn't poll like the console, so it waits the 5 s that the API
 * needs to distinguish a busy machine from an outage.
 */
export const preferWait = { header: { Prefer: 'wait=6' } };

type IdParameters = { readonly params: { readonly path: { readonly id: string } } };

/** The parameters of a request whose path has this name or ID. */
export function withId(id: string): IdParameters {
  return { params: { path: { id } } };
}

/** Null if there is no such deployment. Unlike /deployments, also finds one not yet applied. */
export async function fetchRequest(
  { api }: Session,
  identifier: string,
): Promise<Schemas['DeploymentRequest'] | null> {
  const params = { query: { identifier, limit: 1 } };
  const [request] = (await bodyOf(api.GET('/api/v1/deployments/requests', { params }))).items;
  return request === undefined || isDeleted(request) ? null : request;
}

export function isDeleted({ type, status }: Schemas['DeploymentRequest']): boolean {
  return type === 'DELETE' && status === 'SUCCESS';
}

export function fetchDatabase({ api }: Session, name: string): Promise<Schemas['Database'] | null> {
  return orNull(bodyOf(api.GET('/api/v1/databases/{id}', withId(name))));
}

/** The same session for another namespace. */
export function inNamespace(session: Session, namespace: string): Session {
  return { ...session, namespace, endpoint: { ...session.endpoint, namespace } };
}

type NameQuery = { readonly kind?: Owner['kind']; readonly role?: TeamRole };

/**
 * Finds either form of the name, in one request. Without a kind, a deployment comes first.
 *
 * @throws if the user lacks the role or the namespace, or has to choose a namespace with -n
 */
export async function lookUpName(
  session: Session,
  identifier: string,
  query: NameQuery = {},
): Promise<Schemas['ResolvedName']> {
  const written = splitIdentifier(identifier).namespace;
  if (written !== null) assertNamespace(session, written);
  const namespace = written ?? session.namespace ?? undefined;
  const params = { path: { identifier }, query: defined({ ...query, namespace }) };
  try {
    return await bodyOf(session.api.GET('/api/v1/names/{identifier}', { params }));
  } catch (error) {
    throw suggestNamespace(error);
  }
}

/** Adds the option to an error of the API that asks for a namespace. */
function suggestNamespace(error: unknown): unknown {
  if (!isProblem(error, 'validation-failed')) return error;
  const namespaces = error.extra?.['namespaces'];
  if (!Array.isArray(namespaces)) return error;
  if (namespaces.length === 1)
    return new Failure('usage', `${error.detail} To change it, add -n ${namespaces[0]}.`);
  const notes = [`namespaces: ${namespaces.join(', ')}`];
  return new Failure('usage', `${error.detail} Choose one with -n.`, { notes });
}

/** A name on the command line can override the default namespace, but not -n or --preview. */
export function assertNamespace(session: Session, namespace: string): void {
  if (!session.hasNamespaceOption || namespace === session.namespace) return;
  const { preview } = session;
  const option = preview === null ? `-n ${session.namespace}` : `--preview ${preview.reference}`;
  const detail = `The namespace "${namespace}" doesn't match ${option}. Remove one of them.`;
  throw new Failure('usage', detail);
}

type ObjectName = { readonly namespace: string; readonly name: string };

/** An object in Kubernetes: NAMESPACE/NAME, or a name in the session's namespace. */
export function parseObjectName(session: Session, text: string): ObjectName {
  const [, namespace = session.namespace, name] = /^(?:([^/]+)\/)?([^/]+)$/.exec(text) ?? [];
  if (namespace === null || name === undefined) {
    throw new Failure('usage', `"${text}" must be NAMESPACE/NAME, such as shop/cart, or have -n.`);
  }
  assertNamespace(session, namespace);
  return { namespace, name };
}

/**
 * The identifier of the existing resource, or the one with which to create it.
 *
 * @param needed the highest role that any request of the command needs
 * @throws Failure if the user doesn't have that role in the resource's namespace
 */
export async function resolveName(
  session: Session,
  kind: Owner['kind'],
  text: string,
  needed: TeamRole,
): Promise<string> {
  const name = parseName(kind, text);
  const isId = kind === 'database' && isUuid(name);
  if (isId && needed === 'reader') return name;
  const found = await lookUpName(session, name, { kind, role: needed });
  // The name may belong to another database by now.
  return isId ? name : found.name;
}

/**
 * Call it when nothing was found: the API shows a namespace of others as empty.
 *
 * @param name may contain a namespace, which replaces that of the session
 */
export async function assertAccess(session: Session, name = ''): Promise<void> {
  const namespace = splitIdentifier(name).namespace ?? session.namespace;
  if (!namespace) return;
  await session.api.GET('/api/v1/namespaces/{namespace}', { params: { path: { namespace } } });
}

/** False for a long name, an ID, and most keys of locks. */
export function isPlainName(text: string): boolean {
  return /^[a-z\d-]{1,63}$/.test(text) && !isUuid(text);
}

/** Adds the session's namespace to a plain name. The API then finds both forms, and only there. */
export function qualifyInSession({ namespace }: Session, text: string): string {
  return namespace !== null && isPlainName(text) ? qualifyName(text, namespace) : text;
}

/** A name without a kind is looked up as a deployment first, then as a database. */
export async function resolveOwner(session: Session, text: string): Promise<Owner> {
  const { kind: given, name } = splitName(text);
  if (given !== null) {
    const kind = given === 'database' ? given : 'deployment';
    return { kind, name: await resolveName(session, kind, text, 'reader') };
  }
  const found = await lookUpName(session, name);
  if (found.state === 'present') return { kind: found.kind, name: found.name };
  throw notFound('deployment or database', name, session.namespace);
}

export function notFound(what: string, name: string, namespace: string | null = null): Failure {
  const place = namespace === null || name.includes('.') ? '' : ` in ${namespace}`;
  return new Failure('not-found', `No ${what} named "${name}" was found${place}.`);
}

/** Omits undefined fields, which the API client's types don't allow. */
export function defined<Fields extends object>(
  fields: Fields,
): { [Key in keyof Fields]?: Exclude<Fields[Key], undefined> };
export function defined(fields: object): object {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}
