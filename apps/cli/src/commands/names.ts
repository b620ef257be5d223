/** Resolves names to resources. `checkout` can also be written as `deployment/checkout`. */
import { bodyOf, type Schemas } from '@windlass/api-client';
import { Failure, orNull } from '../failure.ts';
import type { Session } from '../session.ts';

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

/** The parameters of a request whose path has this name or ID. */
export function withId(id: string) {
  return { params: { path: { id } } };
}

/** Null if there is no such deployment. Unlike /deployments, also finds one not yet applied. */
export async function fetchRequest(
  { api }: Session,
  identifier: string,
): Promise<Schemas['DeploymentRequest'] | null> {
  const params = { query: { identifier, limit: 1 } };
  const [request] = (await bodyOf(api.GET('/api/v1/deployments/requests', { params }))).items;
  const isDeleted = request?.type === 'DELETE' && request.status === 'SUCCESS';
  return request === undefined || isDeleted ? null : request;
}

export function fetchDatabase({ api }: Session, name: string): Promise<Schemas['Database'] | null> {
  return orNull(bodyOf(api.GET('/api/v1/databases/{id}', withId(name))));
}

/** A name without a kind is looked up as a deployment first, then as a database. */
export async function resolveOwner(session: Session, text: string): Promise<Owner> {
  const { kind, name } = splitName(text);
  if (kind === 'database') return { kind, name };
  if (kind !== null) return { kind: 'deployment', name: parseName('deployment', text) };
  if ((await fetchRequest(session, name)) !== null) return { kind: 'deployment', name };
  if ((await fetchDatabase(session, name)) !== null) return { kind: 'database', name };
  throw notFound('deployment or database', name);
}

export function notFound(what: string, name: string): Failure {
  return new Failure('not-found', `No ${what} named "${name}" was found.`);
}

/** Omits undefined fields, which the API client's types don't allow. */
export function defined<Fields extends object>(
  fields: Fields,
): { [Key in keyof Fields]?: Exclude<Fields[Key], undefined> };
export function defined(fields: object): object {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}
