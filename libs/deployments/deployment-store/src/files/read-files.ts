/** Finds files, and schedules the workers' checks of them. */
import { isUuid } from '@windlass/base';
import type { Postgres } from '@windlass/postgres';
import { type Queryable, sql, toInterval } from '@windlass/postgres/sql';
import { deleteInBatches } from '@windlass/team-store/sql';
import type { FileRecord } from './files.ts';

const columns = sql`
  id, user_id AS "userId", idempotency_key AS "idempotencyKey", payload_hash AS "payloadHash",
  documents, leftovers, checked, created_at AS "createdAt", deadline, succeeded_at AS "succeededAt"`;

/** Ignores scopes, because its documents decide who may see it. */
export async function findFile({ prisma }: Postgres, id: string): Promise<FileRecord | null> {
  if (!isUuid(id)) return null;
  const [file] = await prisma.$queryRaw<
    FileRecord[]
  >`SELECT ${columns} FROM files WHERE id = ${id}`;
  return file ?? null;
}

export async function findFileByKey(
  client: Queryable,
  userId: string,
  key: string,
): Promise<FileRecord | null> {
  const [file] = await client.$queryRaw<FileRecord[]>`
    SELECT ${columns} FROM files WHERE user_id = ${userId} AND idempotency_key = ${key}`;
  return file ?? null;
}

/** Returns when it first succeeded. It then needs no more checks, and no later file undoes it. */
export async function markSucceeded({ prisma }: Postgres, id: string): Promise<Date | null> {
  const [row] = await prisma.$queryRaw<{ readonly at: Date }[]>`
    UPDATE files SET succeeded_at = coalesce(succeeded_at, now()), check_at = NULL WHERE id = ${id}
    RETURNING succeeded_at AS at`;
  return row?.at ?? null;
}

/** The files whose check is due. Unless `scheduleCheck` follows, they are due again after `leaseMs`. */
export function leaseFileChecks(
  { prisma }: Postgres,
  limit: number,
  leaseMs: number,
): Promise<FileRecord[]> {
  return prisma.$queryRaw<FileRecord[]>`
    UPDATE files SET check_at = now() + ${toInterval(leaseMs)}
     WHERE id = ANY(ARRAY(SELECT id FROM files WHERE check_at <= now()
                           ORDER BY check_at LIMIT ${limit} FOR NO KEY UPDATE SKIP LOCKED))
    RETURNING ${columns}`;
}

/** @param delayMs null: no more checks */
export async function scheduleFileCheck(
  { prisma }: Postgres,
  id: string,
  delayMs: number | null,
): Promise<void> {
  const checkAt = delayMs === null ? sql`NULL` : sql`now() + ${toInterval(delayMs)}`;
  await prisma.$executeRaw`
    UPDATE files SET check_at = ${checkAt} WHERE id = ${id} AND succeeded_at IS NULL`;
}

/** A file has up to 500 documents. */
const filesPerBatch = 200;

/** Deletes old files, except the last one of each deployment that still exists. Returns their number. */
export async function pruneFiles(postgres: Postgres, ageMs: number): Promise<number> {
  await postgres.prisma.$executeRaw`
    DELETE FROM file_members WHERE identifier = ANY(ARRAY(
      SELECT identifier FROM file_members m
       WHERE NOT EXISTS (SELECT FROM deployment_requests WHERE id = m.request_id)
         FOR UPDATE SKIP LOCKED))`;
  const statement = sql`
    WITH old AS (
      DELETE FROM files WHERE id = ANY(ARRAY(
        SELECT id FROM files f
         WHERE created_at < now() - ${toInterval(ageMs)} AND check_at IS NULL
           AND NOT EXISTS (SELECT FROM file_members WHERE file_id = f.id)
         LIMIT ${filesPerBatch}))
      RETURNING id
    )
    SELECT count(*)::int AS deleted FROM old`;
  return deleteInBatches(postgres, statement, filesPerBatch);
}
