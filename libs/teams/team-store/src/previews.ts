/**
 * One row for each namespace of a pool. The API opens and closes previews, and workers do the rest.
 *
 *     free ──open──▶ opening ──confirm──▶ open ──close, expire──▶ closing ──release──▶ free
 *      ▲                └──release──▶ occupied ◀──release, if the marker isn't this preview's
 *      └──────────release────────────────┘
 *
 * A row may come from a backup, so it never justifies a deletion by itself.
 * Read next: apps/worker/src/previews/check-preview.ts.
 */
import { isUuid } from '@windlass/base';
import type { Postgres } from '@windlass/postgres';
import { bindAll, lockName, type Queryable, sql, toInterval } from '@windlass/postgres/sql';
import { hideFromPreviews } from './handovers.ts';
import { deleteHistory, listIngresses, selectRecordIds } from './preview-records.ts';

export const previewStates = ['free', 'opening', 'open', 'closing', 'occupied'] as const;

export type PreviewRecord = {
  readonly namespace: string;
  readonly pool: string;
  readonly state: (typeof previewStates)[number];
  /** New for each lending. Invariant: this and the next four are null if it is free or occupied. */
  readonly id: string | null;
  readonly name: string | null;
  readonly createdBy: string | null;
  readonly createdAt: Date | null;
  readonly expiresAt: Date | null;
  /** What keeps it closing or occupied, such as `Deployment web`. Empty before the first check. */
  readonly leftovers: readonly string[];
  /** It is open, and a worker has found its marker since the last renewal. */
  readonly isConfirmed: boolean;
  /** The expiry that a worker last wrote into the marker. */
  readonly markedExpiry: Date | null;
  /** The number of API requests that may still change the namespace. */
  readonly requests: number;
  /** When a worker checks it next. Null: not before it is lent. */
  readonly checkAt: Date | null;
};

type OpenInput = {
  readonly pool: string;
  readonly name: string;
  readonly createdBy: string;
  /** The same in all requests of one client. See `abandonPreview`. */
  readonly opener?: string | undefined;
  /** The namespaces that the caller may use. */
  readonly namespaces: readonly string[];
};

export type PreviewStore = ReturnType<typeof createPreviewStore>;

/** No check is postponed for this long, so a later time comes from a wrong clock. */
const checkDelayMsMax = 120_000;

const columns = sql`
  p.namespace, p.pool, p.state, p.id, p.name, p.created_by AS "createdBy",
  p.created_at AS "createdAt", p.expires_at AS "expiresAt", p.leftovers,
  (p.state = 'open' AND p.marked_expiry = p.expires_at) IS TRUE AS "isConfirmed",
  p.marked_expiry AS "markedExpiry", p.requests, p.check_at AS "checkAt"`;

/** SQL: `t` is the namespace of the row `p`, and is still in its pool. */
const isInPool = sql`t.namespace = p.namespace AND t.pool ->> 'name' = p.pool`;
const newExpiry = sql`now() + (t.pool ->> 'hours')::float8 * interval '1 hour'`;
/** SQL: until the namespace is released, `released_at` is the start of its cleanup. */
const startClosing = sql`state = 'closing', released_at = now(), check_at = now()`;

export function createPreviewStore(postgres: Postgres) {
  return bindAll(postgres, {
    listPreviews,
    listIngresses,
    findPreview,
    openPreview,
    closePreview,
    abandonPreview,
    enterPreview,
    leavePreview,
    syncPools,
    requestChecks,
    leaseChecks,
    postponeCheck,
    confirmPreview,
    expirePreview,
    measureClosingMs,
    whileClosing,
    saveLeftovers,
    releasePreview,
  });
}

/** All rows, by pool and number. */
function listPreviews({ prisma }: Postgres): Promise<readonly PreviewRecord[]> {
  return prisma.$queryRaw`
    SELECT ${columns} FROM previews p ORDER BY pool, length(namespace), namespace`;
}

async function findPreview(
  { prisma }: Postgres,
  key: { readonly namespace: string } | { readonly id: string },
): Promise<PreviewRecord | null> {
  if ('id' in key && !isUuid(key.id)) return null;
  const matches = 'id' in key ? sql`id = ${key.id}` : sql`namespace = ${key.namespace}`;
  const [row] = await prisma.$queryRaw<PreviewRecord[]>`
    SELECT ${columns} FROM previews p WHERE ${matches}`;
  return row ?? null;
}

/**
 * Renews the preview with this name, or reserves a namespace for it. Wait for `isConfirmed` before
 * you use it. A preview that is closing, or outside `namespaces`, is returned unchanged.
 *
 * @returns null if the pool is full
 */
function openPreview({ prisma }: Postgres, input: OpenInput): Promise<PreviewRecord | null> {
  const { pool, name, namespaces, opener = null } = input;
  return prisma.$transaction(async (tx) => {
    await lockName(tx, `pool ${pool}`);
    await tx.$executeRaw`
      UPDATE previews p
         SET expires_at = ${newExpiry}, check_at = now(),
             sole_opener = CASE WHEN sole_opener = ${opener}::text THEN sole_opener END
        FROM team_namespaces t
       WHERE ${isInPool} AND p.pool = ${pool} AND p.name = ${name} AND p.state <> 'closing'
         AND p.namespace = ANY(${namespaces}::text[])`;
    const [existing] = await tx.$queryRaw<PreviewRecord[]>`
      SELECT ${columns} FROM previews p WHERE pool = ${pool} AND name = ${name}`;
    return existing ?? reserveNamespace(tx, input);
  });
}

/** Takes the one that has been free for the longest time, or else one that was never checked. */
async function reserveNamespace(
  tx: Queryable,
  { pool, name, createdBy, namespaces, opener }: OpenInput,
): Promise<PreviewRecord | null> {
  const [row] = await tx.$queryRaw<PreviewRecord[]>`
    WITH chosen AS MATERIALIZED (
      SELECT p.namespace, ${newExpiry} AS expires_at
        FROM previews p JOIN team_namespaces t ON ${isInPool}
       WHERE p.pool = ${pool} AND p.id IS NULL AND p.leftovers = '{}'
         AND p.namespace = ANY(${namespaces}::text[])
       ORDER BY p.state <> 'free', p.released_at NULLS FIRST, length(p.namespace), p.namespace
       LIMIT 1 FOR UPDATE OF p
    )
    UPDATE previews p
       SET state = 'opening', id = gen_random_uuid(), name = ${name}, created_by = ${createdBy},
           created_at = now(), expires_at = chosen.expires_at, check_at = now(),
           earlier_ids = ${selectRecordIds(sql`p.namespace`)}, sole_opener = ${opener ?? null}
      FROM chosen WHERE p.namespace = chosen.namespace
    RETURNING ${columns}`;
  if (row === undefined) return null;
  await hideFromPreviews(tx, row.namespace);
  return row;
}

/** False if it is already closing or gone. */
async function closePreview({ prisma }: Postgres, id: string): Promise<boolean> {
  const count = await prisma.$executeRaw`
    UPDATE previews SET ${startClosing} WHERE id = ${id} AND state <> 'closing'`;
  return count > 0;
}

/**
 * Closes the preview if only this client has opened it, and it never had a deployment or a database.
 * A renewal writes the same row, so it either prevents this, or finds the preview closing.
 */
async function abandonPreview({ prisma }: Postgres, id: string, opener: string): Promise<boolean> {
  const count = await prisma.$executeRaw`
    UPDATE previews p SET ${startClosing}
     WHERE id = ${id} AND state <> 'closing' AND sole_opener = ${opener}
       AND ${selectRecordIds(sql`p.namespace`)} <@ earlier_ids`;
  return count > 0;
}

/**
 * Counts a request, for which the cleanup then waits. Call `leavePreview` when it has finished.
 *
 * @returns the current row; null if the preview is gone, and nothing was counted
 */
async function enterPreview({ prisma }: Postgres, id: string): Promise<PreviewRecord | null> {
  if (!isUuid(id)) return null;
  const [row] = await prisma.$queryRaw<PreviewRecord[]>`
    UPDATE previews p SET requests = requests + 1 WHERE id = ${id} RETURNING ${columns}`;
  return row ?? null;
}

async function leavePreview({ prisma }: Postgres, id: string): Promise<void> {
  await prisma.$executeRaw`
    UPDATE previews SET requests = requests - 1 WHERE id = ${id} AND requests > 0`;
}

/**
 * Adds and removes rows to match the copy of the teams. A new namespace counts as occupied until
 * it has been checked.
 *
 * @returns the rows that were removed
 */
function syncPools({ prisma }: Postgres): Promise<readonly PreviewRecord[]> {
  return prisma.$queryRaw`
    WITH added AS (
      INSERT INTO previews (namespace, pool, state, check_at)
      SELECT namespace, pool ->> 'name', 'occupied', now() FROM team_namespaces
       WHERE pool IS NOT NULL AND namespace NOT IN (SELECT namespace FROM previews)
       ORDER BY namespace
          ON CONFLICT DO NOTHING
    )
    DELETE FROM previews p WHERE NOT EXISTS (SELECT FROM team_namespaces t WHERE ${isInPool})
    RETURNING ${columns}`;
}

/** Makes the checks of all rows due. */
async function requestChecks({ prisma }: Postgres): Promise<void> {
  await prisma.$executeRaw`UPDATE previews SET check_at = now()`;
}

/**
 * Returns rows that are due, first those that a pipeline waits for. Other workers skip them for
 * `leaseMs`, or until a user changes them. That only saves work: concurrent checks are safe.
 */
function leaseChecks(
  { prisma }: Postgres,
  input: { readonly limit: number; readonly leaseMs: number; readonly except: readonly string[] },
): Promise<readonly PreviewRecord[]> {
  return prisma.$queryRaw`
    WITH due AS MATERIALIZED (
      SELECT namespace FROM previews
       WHERE check_at NOT BETWEEN now() AND now() + ${toInterval(checkDelayMsMax)}
         AND namespace <> ALL(${input.except}::text[])
       ORDER BY marked_expiry IS NOT DISTINCT FROM expires_at, check_at
       LIMIT ${input.limit} FOR UPDATE SKIP LOCKED
    )
    UPDATE previews p SET check_at = now() + ${toInterval(input.leaseMs)}
      FROM due WHERE p.namespace = due.namespace
    RETURNING ${columns}`;
}

/** Ends a lease, unless a check was requested meanwhile. A free namespace needs no further check. */
async function postponeCheck(
  { prisma }: Postgres,
  { namespace, checkAt }: PreviewRecord,
  delayMs: number,
): Promise<void> {
  await prisma.$executeRaw`
    UPDATE previews SET check_at = CASE WHEN state <> 'free' THEN now() + ${toInterval(delayMs)} END
     WHERE namespace = ${namespace} AND check_at = ${checkAt}`;
}

/** Records that the marker has this expiry. A renewal since `seen` was read stays unconfirmed. */
async function confirmPreview(
  { prisma }: Postgres,
  seen: PreviewRecord,
  markedExpiry: Date | null,
): Promise<void> {
  await prisma.$executeRaw`
    UPDATE previews
       SET state = 'open', marked_expiry = ${markedExpiry},
           expires_at = CASE WHEN expires_at = ${seen.expiresAt} THEN ${markedExpiry} ELSE expires_at END,
           check_at = CASE WHEN expires_at = ${seen.expiresAt} THEN check_at ELSE now() END
     WHERE id = ${seen.id} AND state <> 'closing'`;
}

/** Closes the preview if it still has this expiry, and PostgreSQL's clock has passed it. */
async function expirePreview({ prisma }: Postgres, id: string, expiresAt: Date): Promise<void> {
  await prisma.$executeRaw`
    WITH expired AS (
      UPDATE previews SET ${startClosing}
       WHERE id = ${id} AND state = 'open' AND expires_at = ${expiresAt} AND expires_at <= now()
      RETURNING pool, name, namespace
    )
    INSERT INTO audit_log (user_id, role, action, target, namespace, outcome)
    SELECT 'windlass', 'admin', 'preview.expire', pool || '/' || name, namespace, 'accepted'
      FROM expired`;
}

/** The longest time that a preview has been closing. 0 if none is closing. */
async function measureClosingMs({ prisma }: Postgres): Promise<number> {
  const [row] = await prisma.$queryRaw<[{ readonly oldestMs: number }]>`
    SELECT coalesce(extract(epoch FROM now() - min(released_at)) * 1000, 0)::float8 AS "oldestMs"
      FROM previews WHERE state = 'closing'`;
  return row.oldestMs;
}

/**
 * Runs `work` in a transaction, during which the namespace can't be released or lent again.
 * Does nothing unless the preview is closing.
 */
function whileClosing(
  { prisma }: Postgres,
  id: string,
  work: (tx: Queryable) => Promise<void>,
): Promise<void> {
  return prisma.$transaction(async (tx) => {
    const count = await tx.$executeRaw`
      SELECT FROM previews WHERE id = ${id} AND state = 'closing' FOR UPDATE`;
    if (count > 0) await work(tx);
  });
}

/** Records what a cleanup is waiting for. */
async function saveLeftovers(
  { prisma }: Postgres,
  { namespace, id }: PreviewRecord,
  leftovers: readonly string[],
): Promise<void> {
  await prisma.preview.updateMany({
    where: { namespace, id },
    data: { leftovers: [...leftovers] },
  });
}

/**
 * Ends the lending, if there is one. The namespace is then free, or occupied by the leftovers.
 * Does nothing if the row's ID or state has changed since `seen` was read.
 */
async function releasePreview(
  { prisma }: Postgres,
  seen: PreviewRecord,
  leftovers: readonly string[],
): Promise<void> {
  const isCleanedUp = seen.state === 'closing' && leftovers.length === 0;
  if (isCleanedUp) await deleteHistory(prisma, seen.id);
  await prisma.$executeRaw`
    UPDATE previews
       SET state = ${leftovers.length === 0 ? 'free' : 'occupied'}, leftovers = ${leftovers}::text[],
           released_at = CASE WHEN id IS NULL THEN released_at ELSE now() END,
           id = NULL, name = NULL, created_by = NULL, created_at = NULL, expires_at = NULL,
           marked_expiry = NULL, requests = 0, check_at = coalesce(check_at, now())
     WHERE namespace = ${seen.namespace} AND state = ${seen.state}
       AND id IS NOT DISTINCT FROM ${seen.id}::uuid`;
}
