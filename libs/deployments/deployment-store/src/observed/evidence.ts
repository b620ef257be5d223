/**
 * Keeps why a revision has degraded. The cause stays with the revision. Log lines can contain
 * passwords, so they have a table of their own, and expire. See ADR 0064.
 */
import { crashLogLimits, type Evidence, type LogLine } from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';
import { sql, toSanitizedJson } from '@windlass/postgres/sql';
import type { Scope } from '@windlass/team-model';
import { inScope } from '@windlass/team-store/sql';

export type CrashLog = {
  readonly revision: number;
  readonly pod: string;
  readonly container: string;
  /** Oldest first. */
  readonly lines: readonly LogLine[];
  readonly savedAt: Date;
};

type Recorded = {
  /** The revision that has got the cause. */
  readonly revision: number;
  readonly hasRecentLog: boolean;
};

/** A crash loop repeats itself, so its log is saved at most this often. */
const logRefreshAfter = sql`interval '1 minute'`;

/** Between two crashes, a pod may only be unready. The kubelet's back-off is shorter than this. */
const exitOutranksFor = sql`interval '10 minutes'`;

/** These don't change what a pod runs. */
const scaleFields = sql`'{replicas,paused}'::text[]`;

const currentTeam = sql`(SELECT t.team FROM team_namespaces t WHERE t.namespace = live.namespace)`;

/**
 * SQL: whether the row `c` of `crash_logs` may still be shown. Whoever gets the name or the
 * namespace next must not read it.
 */
const isKept = sql`(
  c.saved_at > now() - ${crashLogLimits.keptDays}::int * interval '1 day'
  AND EXISTS (SELECT FROM deployments live
               WHERE live.identifier = c.identifier AND live.uid = c.deployment_uid
                 AND NOT live.tombstone AND live.first_revision <= c.revision
                 AND c.team IS NOT DISTINCT FROM ${currentTeam}))`;

/** SQL on revisions as r: the field `degraded` of a ListedRevision. */
export const degradedColumn = sql`
  CASE WHEN r.degraded IS NOT NULL THEN r.degraded || jsonb_build_object('hasLog', EXISTS (
    SELECT FROM crash_logs c
     WHERE c.identifier = r.identifier AND c.revision = r.revision AND ${isKept})) END AS degraded`;

/**
 * Saves the cause, in place of an earlier one. Null if nothing was saved: the revision isn't one of
 * this deployment, or its recent cause says more.
 *
 * `seen` is the revision of the pods. If it has only scaled, paused or resumed pods that were never
 * healthy, the revision that introduced them gets the cause. That is the first one after `boundary`.
 */
export async function recordDegraded(
  { prisma }: Postgres,
  identifier: string,
  { requestId, revision, cause }: Omit<Evidence, 'run'>,
): Promise<Recorded | null> {
  const [recorded] = await prisma.$queryRaw<Recorded[]>`
    WITH seen AS (
      SELECT r.revision, r.request_id, r.spec - ${scaleFields} AS pods
        FROM identifiers x JOIN revisions r USING (identifier, request_id)
       WHERE x.identifier = ${identifier} AND x.request_id::text = ${requestId}
         AND r.revision = ${revision}
    ), applied AS NOT MATERIALIZED (
      SELECT r.revision, r.healthy OR r.spec - ${scaleFields} <> s.pods AS is_boundary
        FROM seen s JOIN revisions r USING (request_id)
       WHERE r.identifier = ${identifier} AND r.revision <= s.revision AND r.status <> 'FAILURE'
    ), boundary AS (
      SELECT revision FROM applied WHERE is_boundary ORDER BY revision DESC LIMIT 1
    )
    UPDATE revisions r
       SET degraded = ${toSanitizedJson(cause)}::jsonb || jsonb_build_object('at', now())
      FROM seen s
     WHERE r.identifier = ${identifier}
       AND r.revision = coalesce(
             (SELECT min(revision) FROM applied WHERE revision > coalesce((TABLE boundary), 0)),
             s.revision)
       AND (${cause.exitCode !== null} OR r.degraded ->> 'exitCode' IS NULL
            OR (r.degraded ->> 'at')::timestamptz < now() - ${exitOutranksFor})
    RETURNING r.revision::int, EXISTS (
      SELECT FROM crash_logs c
       WHERE c.identifier = r.identifier AND c.revision = r.revision
         AND c.saved_at > now() - ${logRefreshAfter}) AS "hasRecentLog"`;
  return recorded ?? null;
}

/** Replaces the revision's lines. Does nothing if the deployment was deleted in the meantime. */
export async function saveCrashLog(
  { prisma }: Postgres,
  identifier: string,
  { revision, pod, container, lines }: Omit<CrashLog, 'savedAt'>,
): Promise<void> {
  await prisma.$executeRaw`
    INSERT INTO crash_logs (identifier, revision, deployment_uid, team, pod, container, lines)
    SELECT r.identifier, r.revision, live.uid, ${currentTeam}, ${pod}, ${container},
           ${toSanitizedJson(lines)}::jsonb
      FROM deployments live JOIN revisions r USING (identifier)
     WHERE r.identifier = ${identifier} AND r.revision = ${revision}
       AND r.revision >= live.first_revision AND NOT live.tombstone AND live.health <> 'Missing'
        ON CONFLICT (identifier, revision) DO UPDATE
       SET deployment_uid = excluded.deployment_uid, team = excluded.team, pod = excluded.pod,
           container = excluded.container, lines = excluded.lines, saved_at = now()`;
}

/** @param revision default: the newest one that has lines */
export async function findCrashLog(
  { prisma }: Postgres,
  scope: Scope,
  identifier: string,
  revision: number | null = null,
): Promise<CrashLog | null> {
  const [found] = await prisma.$queryRaw<CrashLog[]>`
    SELECT c.revision::int, c.pod, c.container, c.lines, c.saved_at AS "savedAt"
      FROM crash_logs c JOIN identifiers x USING (identifier)
      JOIN deployment_requests q ON q.id = x.request_id
     WHERE c.identifier = ${identifier} AND ${inScope('q', scope)} AND ${isKept}
       AND (${revision}::bigint IS NULL OR c.revision = ${revision})
     ORDER BY c.revision DESC
     LIMIT 1`;
  return found ?? null;
}

/** Deletes the lines that are no longer shown, or all lines. */
export async function pruneCrashLogs(
  { prisma }: Postgres,
  which: 'expired' | 'all',
): Promise<void> {
  await prisma.$executeRaw`DELETE FROM crash_logs c WHERE ${which === 'all'} OR NOT ${isKept}`;
}
