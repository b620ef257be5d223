/** Lists, opens and closes previews. A worker checks and cleans the namespaces. Read next: rules.ts. */

import { pause } from '@windlass/base';
import { ingressUrl } from '@windlass/deployment-model';
import { WindlassError } from '@windlass/errors';
import type { Journal, PreviewRecord, PreviewStore } from '@windlass/team-store';
import type { Log } from '@windlass/telemetry';
import { type Caller, toActor } from '../common/http/caller.ts';
import { checkTeamRole } from '../tenancy/authorization/team-roles.ts';
import { toPreviewHost } from '../tenancy/teams/hosts.ts';
import type { Preview } from './schemas.ts';

export type PreviewDeps = {
  readonly previews: PreviewStore;
  readonly journal: Pick<Journal, 'audit'>;
  readonly log: Log;
};

type Key = { readonly pool: string; readonly name: string };

/** A worker usually needs under a second. The request holds a slot, so it only waits for about 4. */
const pollsMax = 20;
const pollIntervalMs = 200;

/** The namespaces of the caller's pools, by pool and number. */
export async function listPreviews(deps: PreviewDeps, caller: Caller): Promise<Preview[]> {
  const records = await readRecords(deps, listPoolNamespaces(caller));
  return presentPreviews(deps, caller, records);
}

/**
 * Opens or renews a preview. Unless the result is `open`, the client must repeat its request.
 *
 * @throws WindlassError `not-found` or `forbidden` for the pool; `quota-exceeded` if it is full
 */
export async function openPreview(
  deps: PreviewDeps,
  caller: Caller,
  key: Key,
  opener?: string,
): Promise<Preview> {
  const namespaces = requirePool(caller, key.pool);
  const input = { ...key, createdBy: caller.userId, namespaces, opener };
  const record = await deps.previews.openPreview(input);
  if (record === null) throw toFullPoolError(key.pool, await readRecords(deps, namespaces));
  requireAccess(record, namespaces);
  if (record.state === 'closing') return presentPreview(caller, record, []);
  await audit(deps, caller, record.state === 'open' ? 'preview.renew' : 'preview.open', record);
  const confirmed = await waitForWorker(deps, record);
  if (confirmed === null) return presentPreview(caller, { ...record, state: 'opening' }, []);
  return presentPreview(caller, confirmed, await deps.previews.listIngresses([record.namespace]));
}

/** Does nothing if there is no such preview. @throws WindlassError `not-found`, `forbidden` */
export async function closePreview(deps: PreviewDeps, caller: Caller, key: Key): Promise<void> {
  const record = await findLent(deps, caller, key);
  if (record === null) return;
  const hasChanged = await deps.previews.closePreview(record.id);
  if (hasChanged) await audit(deps, caller, 'preview.close', record);
}

/**
 * Closes a preview that only this opener has opened, and in which nothing was deployed.
 *
 * @throws WindlassError `conflict` if it stays open; `not-found`, `forbidden`
 */
export async function abandonPreview(
  deps: PreviewDeps,
  caller: Caller,
  key: Key,
  opener: string,
): Promise<void> {
  const record = await findLent(deps, caller, key);
  if (record === null || record.state === 'closing') return;
  const isClosed = await deps.previews.abandonPreview(record.id, opener);
  if (!isClosed)
    throw new WindlassError('conflict', `The preview ${key.name} has been used, so it stays open.`);
  await audit(deps, caller, 'preview.close', record);
}

async function findLent({ previews }: PreviewDeps, caller: Caller, key: Key) {
  const namespaces = requirePool(caller, key.pool);
  const records = await previews.listPreviews();
  const record = records.find(({ pool, name }) => pool === key.pool && name === key.name);
  if (record === undefined || record.id === null) return null;
  requireAccess(record, namespaces);
  return { ...record, id: record.id };
}

/** The namespaces of pools in which the caller has the role for this request. */
function listPoolNamespaces({ role, teams }: Caller): readonly string[] {
  const namespaces = role === 'user' ? teams.own : teams.all;
  return namespaces.filter((namespace) => teams.find(namespace)?.pool);
}

/** @throws WindlassError `not-found`, the same for a missing pool as for that of another team */
function requirePool(caller: Caller, pool: string): readonly string[] {
  const isInPool = (namespace: string) => caller.teams.find(namespace)?.pool?.name === pool;
  const namespaces = listPoolNamespaces(caller).filter(isInPool);
  if (namespaces.length > 0) return namespaces;
  const readable = [...caller.teams.roles.keys()].find(isInPool);
  const denial = readable === undefined ? null : checkTeamRole(caller, readable, 'deployer');
  throw denial ?? new WindlassError('not-found', `You have no pool for previews named ${pool}.`);
}

/** The members of a pool's namespaces can differ, and a preview's ID only reaches its own. */
function requireAccess({ name, namespace }: PreviewRecord, namespaces: readonly string[]): void {
  if (namespaces.includes(namespace)) return;
  const detail = `The preview ${name} is in a namespace that this request can't change.`;
  throw new WindlassError('forbidden', detail);
}

async function readRecords({ previews }: PreviewDeps, namespaces: readonly string[]) {
  if (namespaces.length === 0) return [];
  return (await previews.listPreviews()).filter(({ namespace }) => namespaces.includes(namespace));
}

/** Null if no worker has confirmed it in time, or if it has ended meanwhile. */
async function waitForWorker(
  { previews }: PreviewDeps,
  { id, namespace, expiresAt }: PreviewRecord,
): Promise<PreviewRecord | null> {
  for (let polls = 0; polls < pollsMax; polls += 1) {
    await pause(pollIntervalMs);
    const current = await previews.findPreview({ namespace });
    if (current === null || current.id !== id || current.state === 'closing') return null;
    // Later renewals by others must not keep this one waiting.
    const isMarked = Number(current.markedExpiry) >= Number(expiresAt);
    if (current.isConfirmed || isMarked) return current;
  }
  return null;
}

function toFullPoolError(pool: string, records: readonly PreviewRecord[]): WindlassError {
  const limit = records.length;
  if (limit === 0) {
    return new WindlassError('unavailable', `No worker has set up the pool ${pool} yet.`);
  }
  const uses = records.map(describeUse).join(', ');
  const detail = `The pool ${pool} is full: ${uses}. Close a preview, or wait until one expires.`;
  return new WindlassError('quota-exceeded', detail, {
    fields: [{ field: 'pool', message: `has no free namespace, out of ${limit}`, limit }],
  });
}

function describeUse({ namespace, state, name, expiresAt }: PreviewRecord): string {
  if (expiresAt === null || state === 'closing') return `${name ?? namespace} is ${state}`;
  return `${name} expires at ${expiresAt.toISOString()}`;
}

function audit({ journal }: PreviewDeps, caller: Caller, action: string, record: PreviewRecord) {
  const { pool, name, namespace } = record;
  const entry = { action, target: `${pool}/${name}`, namespace };
  return journal.audit({ ...toActor(caller), ...entry, revision: null, outcome: 'accepted' });
}

async function presentPreviews(
  { previews }: PreviewDeps,
  caller: Caller,
  records: readonly PreviewRecord[],
): Promise<Preview[]> {
  const open = records.filter(({ state }) => state === 'open').map(({ namespace }) => namespace);
  const ingresses = open.length === 0 ? [] : await previews.listIngresses(open);
  return records.map((record) => presentPreview(caller, record, ingresses));
}

function presentPreview(
  { teams }: Caller,
  record: PreviewRecord,
  ingresses: Awaited<ReturnType<PreviewStore['listIngresses']>>,
): Preview {
  const { pool, namespace, state, id, name, createdBy } = record;
  const host = name === null ? null : toPreviewHost(teams.find(namespace), name);
  const own = ingresses.filter((each) => each.namespace === namespace);
  return {
    pool,
    namespace,
    state,
    id,
    name,
    host,
    url: ingressUrl(own.find((each) => each.host === host) ?? own[0]),
    createdBy,
    createdAt: record.createdAt?.toISOString() ?? null,
    expiresAt: record.expiresAt?.toISOString() ?? null,
    leftovers: [...record.leftovers],
  };
}
