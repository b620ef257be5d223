/**
 * Detects that this database may have been restored, and tracks the objects in the cluster that
 * have no record. Read next: docs/design-decisions/0050-the-cluster-wins-after-a-restore.md.
 */

import { bindAll } from './bind.ts';
import type { Postgres } from './connect.ts';
import type { SubjectKind } from './contract.ts';
import { type Sql, sql, toInterval } from './query.ts';
import { toSanitizedJson } from './text.ts';

/** A Deployment, or the resource of a database, with the labels of Windlass. */
type MarkedObject = {
  readonly kind: SubjectKind;
  readonly namespace: string;
  readonly name: string;
  /** Its name in Windlass. */
  readonly identifier: string;
  /** Null for databases, whose resources don't name it. */
  readonly installation: string | null;
  /** Only for the temporary copy of a restore test: the ID of its original. */
  readonly testOf?: string | null;
};

export type RecoveryStore = ReturnType<typeof createRecoveryStore>;

type CatchUp = { readonly kind: SubjectKind; readonly name: string; readonly at: Date };

/** The actions in the audit trail. */
export const catchUpActions = {
  deployment: 'request.catch-up',
  database: 'database.catch-up',
} as const;

/** About 2 MB. If there are more objects, they are listed after these have been taken over. */
const unknownObjectsMax = 10_000;

export function createRecoveryStore(postgres: Postgres) {
  return bindAll(postgres, {
    findNewEpoch,
    saveEpoch,
    predatesEpoch,
    saveUnknown,
    listUnknown,
    listCatchUps,
  });
}

/**
 * The epoch changes with each restore, failover and restart of PostgreSQL. Returns the current
 * one, or null if the records have already been compared with the cluster in it.
 */
async function findNewEpoch({ prisma }: Postgres): Promise<string | null> {
  const [row] = await prisma.$queryRaw<{ epoch: string }[]>`
    SELECT ${currentEpoch} AS epoch FROM recovery WHERE singleton AND epoch <> ${currentEpoch}`;
  return row?.epoch ?? null;
}

/**
 * Call this after the records have been compared with the cluster.
 *
 * The two parts of the statement are independent. The UPDATE saves the epoch. If several workers
 * save the same one, only the first changes `epoch_since`. `forgotten` deletes activity with
 * transaction IDs that this server hasn't reached yet, which come from the dump of another server.
 * The feed would otherwise send those rows as new events when it gets there.
 */
async function saveEpoch({ prisma }: Postgres, epoch: string): Promise<void> {
  await prisma.$executeRaw`
    WITH forgotten AS (
      DELETE FROM activity WHERE txid > pg_snapshot_xmax(pg_current_snapshot())
    )
    UPDATE recovery SET epoch = ${epoch}, epoch_since = now() WHERE singleton AND epoch <> ${epoch}`;
}

/** Whether a row from this time may have come from a backup. */
async function predatesEpoch({ prisma }: Postgres, time: Date): Promise<boolean> {
  const count = await prisma.$executeRaw`
    SELECT FROM recovery WHERE singleton AND (epoch <> ${currentEpoch} OR epoch_since > ${time})`;
  return count > 0;
}

/**
 * Replaces the stored list with the given objects that have no record.
 *
 * @param objects each Deployment includes the ID of its request
 * @returns the number of objects without a record
 */
async function saveUnknown(
  { prisma }: Postgres,
  objects: readonly (MarkedObject & { readonly request?: string })[],
): Promise<number> {
  const [{ count }] = await prisma.$queryRaw<[{ count: number }]>`
    UPDATE recovery
       SET listed_at = now(), unknown_objects = (
         SELECT coalesce(jsonb_agg(unknown), '[]') FROM (
           SELECT o.kind, o.namespace, o.name, o.identifier, o.installation, o."testOf"
             FROM jsonb_to_recordset(${toSanitizedJson(objects)}::jsonb) AS o(${objectColumns},
                    request text)
            WHERE CASE o.kind
                    WHEN 'deployment' THEN NOT ${isKnownRequest(sql`o.request`)}
                    ELSE NOT ${isKnownResource} END
            ORDER BY o.kind, o.namespace, o.name
            LIMIT ${unknownObjectsMax}) unknown)
     WHERE singleton
    RETURNING jsonb_array_length(unknown_objects) AS count`;
  return count;
}

function listUnknown({ prisma }: Postgres): Promise<readonly MarkedObject[]> {
  // Leaves out what was adopted since the list was made.
  return prisma.$queryRaw`
    SELECT o.* FROM recovery, jsonb_to_recordset(unknown_objects) AS o(${objectColumns})
     WHERE singleton AND NOT (o.kind = 'database' AND ${isKnownResource})
       AND (SELECT r.revision FROM revisions r
             WHERE o.kind = 'deployment' AND r.identifier = o.identifier AND r.operation = 'ADOPT'
               AND r.status = 'SUCCESS' AND r.ended_at > listed_at
             LIMIT 1) IS NULL`;
}

/** The records that were updated from the cluster in this time, newest first. */
function listCatchUps({ prisma }: Postgres, ageMs: number): Promise<readonly CatchUp[]> {
  return prisma.$queryRaw`
    SELECT CASE action WHEN ${catchUpActions.database} THEN 'database' ELSE 'deployment' END AS kind,
           target AS name, at
      FROM audit_log
     WHERE user_id = 'windlass' AND at > now() - ${toInterval(ageMs)}
       AND action IN (${catchUpActions.deployment}, ${catchUpActions.database})
     ORDER BY id DESC
     LIMIT ${unknownObjectsMax}`;
}

/** SQL: whether this text is the ID of a request. Annotations can contain anything. */
export function isKnownRequest(text: Sql): Sql {
  return sql`((SELECT q.id FROM deployment_requests q
             WHERE q.id = CASE WHEN ${text} ~ '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$'
                               THEN ${text}::uuid END) IS NOT NULL)`;
}

/**
 * Only pg_restore writes the row of `installation` again, which changes its xmin. After a
 * point-in-time recovery or a failover, another server process responds.
 */
const currentEpoch = sql`(
  SELECT xmin::text || '/' || extract(epoch FROM pg_postmaster_start_time())::text
    FROM installation WHERE singleton)`;

const objectColumns = sql`kind text, namespace text, name text, identifier text, installation text,
                          "testOf" text`;

const isKnownResource = sql`((SELECT d.id FROM databases d
                           WHERE d.resource_name = o.name AND d.namespace = o.namespace) IS NOT NULL)`;
