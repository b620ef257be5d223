/**
 * The reconciler's store: the leader, and the writes that only the leader may do. The term is a
 * fencing token: a leader that was paused and replaced can't write any more, however it was
 * elected.
 */

import type { SpecChange } from '@windlass/database-model';
import type { Postgres } from '@windlass/postgres';
import { bindAll, getSqlState, sql, toInterval, toSanitizedJson } from '@windlass/postgres/sql';
import { systemUserId } from '@windlass/team-model';
import { isInPreview } from '@windlass/team-store/sql';
import type { DatabaseOperation, DatabaseRecord, Leader, PlannedOperation } from './contract.ts';
import { addOperation } from './open-operation.ts';
import { recordBackups } from './record-backups.ts';
import { type DatabaseRow, databaseColumns, toDatabaseRecord } from './records.ts';

/** A database, as the reconciler sees it. */
export type ReconciledDatabase = {
  readonly database: DatabaseRecord;
  /** Number of repairs in the last hour, and when the last one finished. */
  readonly fixes: number;
  readonly lastFixAt: Date | null;
  /** ID of its newest operation. */
  readonly lastOperation: string;
  readonly isPreview: boolean;
};

export type ReconcilerStore = ReturnType<typeof createReconcilerStore>;

/** The user in the audit trail for actions of the system. */
const system = { userId: systemUserId, role: 'admin', remoteAddress: null } as const;
const noLeader = { instanceId: null, leasedUntil: null };
const uniqueViolation = '23505';

export function createReconcilerStore(postgres: Postgres) {
  const election = { leader: readLeader, elect, begin, renew, resign, depose };
  return bindAll(postgres, { ...election, listSettled, startFix, acceptDrift, recordBackups });
}

type TermRow = { readonly term: string };

const startTerm = (instanceId: string, leaseMs: number) => sql`
  UPDATE reconciler_leadership
     SET term = term + 1, instance_id = ${instanceId},
         leased_until = clock_timestamp() + ${toInterval(leaseMs)}`;

/** Becomes the leader for this time, unless there is another one. Returns the term, or null. */
async function elect({ prisma }: Postgres, instanceId: string, leaseMs: number) {
  const [row] = await prisma.$queryRaw<TermRow[]>`
    ${startTerm(instanceId, leaseMs)}
     WHERE instance_id IS NULL OR leased_until <= clock_timestamp()
    RETURNING term::text`;
  return row?.term ?? null;
}

/** Like `elect`, but replaces any other leader: the lock manager has elected this one. */
async function begin({ prisma }: Postgres, instanceId: string, leaseMs: number) {
  const [{ term }] = await prisma.$queryRaw<[TermRow]>`
    ${startTerm(instanceId, leaseMs)} RETURNING term::text`;
  return term;
}

/** False if the term is over. */
async function renew({ prisma }: Postgres, term: string, leaseMs: number) {
  const count = await prisma.$executeRaw`
    UPDATE reconciler_leadership
       SET leased_until = clock_timestamp() + ${toInterval(leaseMs)}
     WHERE term = ${term}::bigint AND instance_id IS NOT NULL`;
  return count > 0;
}

async function resign({ prisma }: Postgres, term: string) {
  await prisma.reconcilerLeadership.updateMany({ where: { term: BigInt(term) }, data: noLeader });
}

/** Ends the current term, regardless of who leads. */
async function depose({ prisma }: Postgres) {
  await prisma.reconcilerLeadership.updateMany({ data: { ...noLeader, term: { increment: 1 } } });
}

export async function readLeader({ prisma }: Postgres): Promise<Leader> {
  const [leader] = await prisma.$queryRaw<[Leader]>`
    SELECT term::text, CASE WHEN leased_until > clock_timestamp() THEN instance_id END AS "instanceId",
           leased_until AS "leasedUntil"
      FROM reconciler_leadership`;
  return leader;
}

/** Databases without open operations, ordered by ID. */
async function listSettled(
  { prisma }: Postgres,
  afterId: string | null,
  limit: number,
): Promise<readonly ReconciledDatabase[]> {
  type Row = DatabaseRow & Omit<ReconciledDatabase, 'database'>;
  const rows = await prisma.$queryRaw<Row[]>`
    SELECT ${databaseColumns}, f.fixes, f."lastFixAt", ${isInPreview(sql`d.namespace`)} AS "isPreview",
           (SELECT o.id FROM database_operations o
             WHERE o.database_id = d.id ORDER BY o.id DESC LIMIT 1) AS "lastOperation"
      FROM databases d
      CROSS JOIN LATERAL (
        SELECT count(*)::int AS fixes, max(o.ended_at) AS "lastFixAt"
          FROM database_operations o
         WHERE o.database_id = d.id AND o.origin = 'drift' AND o.created_at > now() - interval '1 hour'
      ) f
     WHERE d.status = 'present' AND d.test_of IS NULL
       AND (${afterId}::uuid IS NULL OR d.id > ${afterId})
       AND NOT EXISTS (SELECT FROM database_operations x WHERE x.database_id = d.id AND NOT x.settled)
     ORDER BY d.id
     LIMIT ${limit}`;
  return rows.map(({ fixes, lastFixAt, lastOperation, isPreview, ...row }) => ({
    database: toDatabaseRecord(row),
    fixes,
    lastFixAt,
    lastOperation,
    isPreview,
  }));
}

/** Null if the term is over, or another operation was added first. */
async function startFix(
  { prisma }: Postgres,
  term: string,
  database: DatabaseRecord,
  planned: PlannedOperation,
  deadlineMs: number,
): Promise<DatabaseOperation | null> {
  try {
    return await addOperation(prisma, {
      database,
      planned,
      origin: 'drift',
      actor: system,
      key: null,
      payloadHash: '',
      deadlineMs,
      traceparent: null,
      term,
    });
  } catch (error) {
    // Another leader added an operation at the same moment.
    if (getSqlState(error) === uniqueViolation) return null;
    throw error;
  }
}

/**
 * Accepts a change from the cluster. False if the term is over, or the database has changed.
 *
 * `led` checks the term, and locks its row for sharing, so that no new term can begin before the
 * commit. `d` depends on `led`, and is a compare-and-swap on the database's version. `announced`
 * writes activity for the row that `d` returns.
 */
async function acceptDrift(
  { prisma }: Postgres,
  term: string,
  { id, version, spec }: DatabaseRecord,
  change: SpecChange,
  reason: string,
): Promise<boolean> {
  const count = await prisma.$executeRaw`
    WITH led AS MATERIALIZED (
      SELECT term FROM reconciler_leadership WHERE term = ${term}::bigint FOR SHARE
    ), d AS (
      UPDATE databases SET spec = ${toSanitizedJson({ ...spec, ...change })}::jsonb,
             version = version + 1, updated_at = now()
       WHERE id = ${id} AND version = ${version} AND EXISTS (SELECT FROM led)
      RETURNING *
    ), announced AS (
      INSERT INTO activity (kind, user_id, namespace, identifier, type, data)
      SELECT 'database', user_id, namespace, name, 'database.changed',
             jsonb_build_object('status', status, 'health', health, 'reason', ${reason}::text)
        FROM d
    )
    SELECT id FROM d`;
  return count > 0;
}
