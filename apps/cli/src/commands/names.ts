/** Resolves names to resources. `checkout` can also be written as `deployment/checkout`. */

import { bodyOf, type Schemas } from '@windlass/api-client';
import { formatNames, isUuid, qualifyName, splitIdentifier, type TeamRole } from '@windlass/base';
import { Failure, orNull } from '../failure.ts';
import { omitPreviews } from '../previews.ts';
import type { Session } from '../session.ts';
import { assertRole, findRole, hasRoleEverywhere } from './roles.ts';

/** `name` is the identifier. */
export type Owner = { readonly kind: 'deployment' | 'database'; readonly name: string };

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

function isDeleted({ type, status }: Schemas['DeploymentRequest']): boolean {
  return type === 'DELETE' && status === 'SUCCESS';
}

export function fetchDatabase({ api }: Session, name: string): Promise<Schemas['Database'] | null> {
  return orNull(bodyOf(api.GET('/api/v1/databases/{id}', withId(name))));
}

/** The same session for another namespace. */
export function inNamespace(session: Session, namespace: string): Session {
  return { ...session, namespace, endpoint: { ...session.endpoint, namespace } };
}

type Match = Pick<Schemas['Database'], 'name' | 'namespace' | 'userId' | 'team'> & {
  /** A deleted database doesn't count as deleted while its data is kept. */
  readonly isDeleted: boolean;
  /** Only in the first match, because a later one may not be its deployment's newest request. */
  readonly request?: Schemas['DeploymentRequest'] | undefined;
};

/** Deleted previews can leave many requests with the same name. */
const MATCHES_MAX = 10_000;

async function* listMatches(
  { api }: Session,
  kind: Owner['kind'],
  filter: { readonly shortName: string; readonly namespace?: string },
): AsyncIterable<Match> {
  const options = { query: { ...filter, limit: 200 } };
  if (kind === 'database') {
    for await (const each of api.list('/api/v1/databases', options))
      yield { ...each, isDeleted: false };
  } else {
    for await (const each of api.list('/api/v1/deployments/requests', options))
      yield { ...each, name: each.identifier, isDeleted: isDeleted(each), request: each };
  }
}

/**
 * Finds either form of the name. A deleted deployment only counts if no other has the name.
 *
 * @throws Failure if the name exists in several namespaces, and the session has none
 */
export async function findMatch(
  session: Session,
  kind: Owner['kind'],
  text: string,
): Promise<Match | null> {
  const { name, namespace: written } = splitIdentifier(text);
  if (written !== null) assertNamespace(session, written);
  const namespace = written ?? session.namespace ?? undefined;
  const all: Match[] = [];
  const filter = { shortName: name, ...defined({ namespace }) };
  for await (const each of listMatches(session, kind, filter))
    if (all.push(all[0] ? { ...each, request: undefined } : each) === MATCHES_MAX) break;
  const matches = namespace === undefined ? await omitPreviews(session, all) : all;
  const live = matches.filter((each) => !each.isDeleted);
  const namespaces = [...new Set(live.map((each) => each.namespace))].sort();
  if (namespaces.length > 1) {
    const detail = `The ${kind} "${name}" exists in several namespaces. Choose one with -n.`;
    throw new Failure('usage', detail, { notes: [`namespaces: ${namespaces.join(', ')}`] });
  }
  return live[0] ?? matches[0] ?? null;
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
  found?: Match | null,
): Promise<string> {
  const name = parseName(kind, text);
  const isChange = needed !== 'reader';
  if (kind === 'database' && isUuid(name)) {
    if (isChange) await assertRoleForDatabase(session, name, needed);
    return name;
  }
  const match = found === undefined ? await findMatch(session, kind, name) : found;
  // A deleted deployment still has its history.
  if (match === null || (match.isDeleted && isChange)) {
    await assertAccess(session, name, needed);
    return toNewIdentifier(session, name);
  }
  if (isChange) await assertMayChange(session, { kind, name }, match, needed);
  return match.name;
}

export async function assertRoleForDatabase(
  session: Session,
  id: string,
  needed: TeamRole,
): Promise<void> {
  const me = await session.api.me();
  if (hasRoleEverywhere(me, needed)) return;
  const database = await fetchDatabase(session, id);
  if (database !== null) assertRole(me, database.namespace, needed);
}

/** @param typed has the name as the user has written it */
async function assertMayChange(session: Session, typed: Owner, match: Match, needed: TeamRole) {
  const { kind, name } = typed;
  const me = await orNull(session.api.me());
  if (me === null) return;
  assertRole(me, match.namespace, needed);
  const isCreator = match.userId === me.userId;
  const hasAccess = match.team ? findRole(me, match.namespace) !== undefined : isCreator;
  if (me.role === 'viewer' && !hasAccess)
    throw new Failure('forbidden', `You have read-only access to ${match.namespace}.`);
  const isOwn = isCreator || me.teams.includes(match.team ?? '');
  const hasNamespace = session.namespace !== null || name.includes('.');
  const isInDefault = match.name === name && match.namespace === me.defaultNamespace;
  if (me.role === 'admin' && !isOwn && !hasNamespace && !isInDefault) {
    const detail = `The ${kind} "${name}" belongs to others. To change it, add -n ${match.namespace}.`;
    throw new Failure('usage', detail);
  }
}

/**
 * Call it when nothing was found: the API shows a namespace of others as empty.
 *
 * @param name may contain a namespace, which replaces that of the session
 */
export async function assertAccess(
  session: Session,
  name = '',
  needed: TeamRole = 'reader',
): Promise<void> {
  const namespace = splitIdentifier(name).namespace ?? session.namespace;
  const isRead = needed === 'reader';
  if (namespace === null && isRead) return;
  const me = await orNull(session.api.me());
  // Admins can adopt in any namespace.
  if (me === null || me.role === 'admin' || (me.role === 'viewer' && isRead)) return;
  assertRole(me, namespace ?? me.defaultNamespace, needed);
  if (namespace === null) return;
  const names = me.namespaces.map((each) => each.name);
  if (names.some((each) => new RegExp(`^${each.replaceAll('*', '.*')}$`).test(namespace))) return;
  const choices = me.namespaces.filter(({ pool }) => pool === undefined).map((each) => each.name);
  const detail = `${namespace} is not one of your namespaces (${formatNames(choices) || 'none'}).`;
  throw new Failure('not-found', detail);
}

export function toNewIdentifier({ namespace }: Session, name: string): string {
  return namespace === null || name.includes('.') ? name : qualifyName(name, namespace);
}

/** A name without a kind is looked up as a deployment first, then as a database. */
export async function resolveOwner(session: Session, text: string): Promise<Owner> {
  const { kind: given, name } = splitName(text);
  if (given !== null) {
    const kind = given === 'database' ? given : 'deployment';
    return { kind, name: await resolveName(session, kind, text, 'reader') };
  }
  for (const kind of ['deployment', 'database'] as const) {
    const match = await findMatch(session, kind, name);
    if (match?.isDeleted === false) return { kind, name: match.name };
  }
  await assertAccess(session, name);
  throw notFound('deployment or database', name, session.namespace);
}

/** What a name of any kind can stand for, the most likely first. It may also be a lock's key. */
export async function listIdentifiers(
  session: Session,
  name: string,
  kinds: readonly Owner['kind'][] = ['deployment', 'database'],
): Promise<string[]> {
  if (!/^[a-z\d-]{1,63}$/.test(name)) return [name];
  const matches = await Promise.all(kinds.map((kind) => findMatch(session, kind, name)));
  const found = matches.flatMap((match) => match?.name ?? []);
  return [...new Set([...found, name])];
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
