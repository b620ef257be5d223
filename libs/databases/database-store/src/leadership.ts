/**
 * The reconciler's store: the leader, and the writes that only the leader may do. The term is a
 * fencing token: a leader that was paused and replaced can't write any more, however it was
 * elected.
 */
import { required } from '@windlass/base';
import type { Operator, SpecChange } from '@windlass/database-model';
import type { Postgres } from '@windlass/postgres';
import { createBinder, getSqlState, queryOne, toSanitizedJson } from '@windlass/postgres/sql';
import type { DatabaseOperation, DatabaseRecord, Leader, PlannedOperation } from './contract.ts';
import { addOperation } from './open-operation.ts';
import { type LastBackup, recordBackups } from './record-backups.ts';
import { type DatabaseRow, databaseColumns, toDatabaseRecord } from './records.ts';

/** A database, as the reconciler sees it. */
export type ReconciledDatabase = {
  readonly database: DatabaseRecord;
  /** Number of repairs in the last hour, and when the last one finished. */
  readonly fixes: number;
  readonly lastFixAt: Date | null;
  /** ID of its newest operation. */
  readonly lastOperation: string;
};

export type ReconcilerStore = {
  readonly leader: () => Promise<Leader>;
  /** Becomes the leader for this time, unless there is another one. Returns the term, or null. */
  readonly elect: (instanceId: string, leaseMs: number) => Promise<string | null>;
  /** Like `elect`, but replaces any other leader: the lock manager has elected this one. */
  readonly begin: (instanceId: string, leaseMs: number) => Promise<string>;
  /** False if the term is over. */
  readonly renew: (term: string, leaseMs: number) => Promise<boolean>;
  readonly resign: (term: string) => Promise<void>;
  /** Ends the current term, regardless of who leads. */
  readonly depose: () => Promise<void>;
  /** Databases without open operations, ordered by ID. */
  readonly listSettled: (
    afterId: string | null,
    limit: number,
  ) => Promise<readonly ReconciledDatabase[]>;
  /** Null if the term is over, or another operation was added first. */
  readonly startFix: (
    term: string,
    database: DatabaseRecord,
    planned: PlannedOperation,
    deadlineMs: number,
  ) => Promise<DatabaseOperation | null>;
  /** Adopts a change from the cluster. False if the term is over, or the database has changed. */
  readonly adopt: (
    term: string,
    database: DatabaseRecord,
    change: SpecChange,
    reason: string,
  ) => Promise<boolean>;
  /** Covers all databases of these operators: any that aren't in `backups` have no backup. */
  readonly recordBackups: (
    term: string,
    operators: readonly Operator[],
    backups: readonly LastBackup[],
    stores: readonly string[] | null,
  ) => Promise<void>;
};

/** The user in the audit trail for actions of the system. */
const system = { userId: 'windlass', role: 'admin', remoteAddress: null } as const;
const noLeader = { instanceId: null, leasedUntil: null };
const uniqueViolation = '23505';

export function createReconcilerStore(postgres: Postgres): ReconcilerStore {
  const bound = createBinder(postgres);
  return {
    leader: bound(readLeader),
    elect: bound(elect),
    begin: bound(begin),
    renew: bound(renew),
    resign: bound(async ({ prisma }, term: string) => {
      await prisma.reconcilerLeadership.updateMany({
        where: { term: BigInt(term) },
        data: noLeader,
      });
    }),
    depose: bound(async ({ prisma }) => {
      await prisma.reconcilerLeadership.updateMany({
        data: { ...noLeader, term: { increment: 1 } },
      });
    }),
    listSettled: bound(listSettled),
    startFix: bound(startRepair),
    adopt: bound(adopt),
    recordBackups: bound(recordBackups),
  };
}

type TermRow = { readonly term: string };

async function elect({ prisma }: Postgres, instanceId: string, leaseMs: number) {
  return (await queryOne<TermRow>(prisma, electStatement, instanceId, leaseMs))?.term ?? null;
}

async function begin({ prisma }: Postgres, instanceId: string, leaseMs: number) {
  const row = await queryOne<TermRow>(prisma, beginStatement, instanceId, leaseMs);
  return required(row, 'the row of the leadership').term;
}

async function renew({ prisma }: Postgres, term: string, leaseMs: number) {
  return (await queryOne(prisma, renewStatement, term, leaseMs)) !== null;
}

export async function readLeader({ prisma }: Postgres): Promise<Leader> {
  return required(await queryOne<Leader>(prisma, leaderStatement), 'the row of the leadership');
}

const leaderStatement = `
SELECT term::text, CASE WHEN leased_until > clock_timestamp() THEN instance_id END AS "instanceId",
       leased_until AS "leasedUntil"
  FROM reconciler_leadership`;

const newTerm = `
UPDATE reconciler_leadership
   SET term = term + 1, instance_id = $1,
       leased_until = clock_timestamp() + $2 * interval '1 millisecond'`;

const electStatement = `${newTerm}
 WHERE instance_id IS NULL OR leased_until <= clock_timestamp()
RETURNING term::text`;

const beginStatement = `${newTerm}
RETURNING term::text`;

const renewStatement = `
UPDATE reconciler_leadership
   SET leased_until = clock_timestamp() + $2 * interval '1 millisecond'
 WHERE term = $1::bigint AND instance_id IS NOT NULL
RETURNING term::text`;

async function listSettled(
  { prisma }: Postgres,
  afterId: string | null,
  limit: number,
): Promise<readonly ReconciledDatabase[]> {
  type Row = DatabaseRow & Omit<ReconciledDatabase, 'database'>;
  const rows = await prisma.$queryRawUnsafe<Row[]>(settledStatement, afterId, limit);
  return rows.map((row) => ({
    database: toDatabaseRecord(row),
    fixes: row.fixes,
    lastFixAt: row.lastFixAt,
    lastOperation: row.lastOperation,
  }));
}

const settledStatement = `
SELECT ${databaseColumns}, f.fixes, f."lastFixAt",
       (SELECT o.id FROM database_operations o
         WHERE o.database_id = d.id ORDER BY o.id DESC LIMIT 1) AS "lastOperation"
  FROM databases d
  CROSS JOIN LATERAL (
    SELECT count(*)::int AS fixes, max(o.ended_at) AS "lastFixAt"
      FROM database_operations o
     WHERE o.database_id = d.id AND o.origin = 'drift' AND o.created_at > now() - interval '1 hour'
  ) f
 WHERE d.status = 'present' AND ($1::uuid IS NULL OR d.id > $1)
   AND NOT EXISTS (SELECT FROM database_operations x WHERE x.database_id = d.id AND NOT x.settled)
 ORDER BY d.id
 LIMIT $2`;

async function startRepair(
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

async function adopt(
  { prisma }: Postgres,
  term: string,
  { id, version, spec }: DatabaseRecord,
  change: SpecChange,
  reason: string,
): Promise<boolean> {
  const values = [term, id, version, toSanitizedJson({ ...spec, ...change }), reason];
  return (await queryOne(prisma, adoptStatement, ...values)) !== null;
}

const adoptStatement = `
WITH led AS MATERIALIZED (
  SELECT term FROM reconciler_leadership WHERE term = $1::bigint FOR SHARE
), d AS (
  UPDATE databases SET spec = $4::jsonb, version = version + 1, updated_at = now()
   WHERE id = $2 AND version = $3 AND EXISTS (SELECT FROM led)
  RETURNING *
), announced AS (
  INSERT INTO activity (kind, user_id, namespace, identifier, type, data)
  SELECT 'database', user_id, namespace, name, 'database.changed',
         jsonb_build_object('status', status, 'health', health, 'reason', $5::text)
    FROM d
)
SELECT id FROM d`;
