/**
 * When a team gets a namespace, or a preview borrows one, this marks the records of the resources
 * that no longer run in it. scope.ts hides marked records. Triggers remove the mark of a resource
 * that runs again. Read next: docs/design-decisions/0109-handovers-and-retention.md.
 */
import { isDeepStrictEqual } from 'node:util';
import { type Queryable, sql } from '@windlass/postgres/sql';

/** Who has a namespace. The UID is missing until a worker of this version has listed it. */
export type Holder = {
  readonly team: string | null;
  readonly members: readonly Readonly<Record<'kind' | 'name' | 'role', string>>[];
  readonly uid?: string | undefined;
};

type Listed = Holder & { readonly namespace: string; readonly createdAt?: string | undefined };

/**
 * When the namespace has changed hands. Null if it hasn't.
 *
 * The chart names a team after its namespace, so a new team can have the label of an earlier one.
 * A team therefore ends with its last member. And a new namespace only continues the old one if it
 * also has the same members, as in a rebuilt cluster.
 */
export function findHandover(before: Holder | null, now: Holder): 'now' | 'at-creation' | null {
  if (before?.team !== now.team) return 'now';
  if (before.members.length === 0) return 'now';
  if (before.uid === now.uid) return null;
  if (before.uid === undefined) return 'at-creation';
  return isDeepStrictEqual(listRoles(before), listRoles(now)) ? null : 'now';
}

function listRoles({ members }: Holder): readonly string[] {
  return members.map(({ kind, role, name }) => `${kind} ${role} ${name}`).sort();
}

/** Call this in the transaction that saves the list, so that no member gets access before it. */
export async function recordHandovers(tx: Queryable, labelled: readonly Listed[]): Promise<void> {
  const listed = labelled.map(({ namespace, team, members, uid, createdAt }) => ({
    namespace,
    createdAt,
    holder: { team, members, uid },
  }));
  type Row = { namespace: string; createdAt: Date | null; before: Holder | null; holder: Holder };
  const changed = await tx.$queryRaw<Row[]>`
    UPDATE team_namespaces t SET holder = l.holder
      FROM jsonb_to_recordset(${JSON.stringify(listed)})
             AS l(namespace text, "createdAt" timestamptz, holder jsonb)
      JOIN team_namespaces stored USING (namespace)
     WHERE t.namespace = l.namespace AND stored.holder IS DISTINCT FROM l.holder
    RETURNING l.*, stored.holder AS before`;
  const handovers = changed.flatMap(({ namespace, createdAt, before, holder }) => {
    const time = findHandover(before, holder);
    if (time === null) return [];
    return [{ namespace, created_at: createdAt, since: time === 'now' ? null : createdAt }];
  });
  if (handovers.length > 0) await tx.$executeRaw(hideFromTeams(JSON.stringify(handovers)));
}

/**
 * Marks what was deleted or missing at each handover. No object is older than its namespace, so a
 * resource that hasn't been seen in this one is missing, even if no worker has recorded that yet.
 */
const hideFromTeams = (json: string) => sql`
WITH handovers AS MATERIALIZED (
  SELECT namespace, coalesce(created_at, '-infinity') AS created_at,
         least(since, now())::timestamptz(3) AS since
    FROM jsonb_to_recordset(${json}) AS h(namespace text, created_at timestamptz, since timestamptz)
), hidden_requests AS (
  UPDATE deployment_requests q SET hidden_from = 'team'
    FROM handovers h
   WHERE q.namespace = h.namespace AND q.created_at <= h.since
     AND ((q.type = 'DELETE' AND q.status <> 'FAILURE')
          OR coalesce((SELECT d.health = 'Missing' OR greatest(d.created_at, q.created_at) < h.created_at
                         FROM deployments d
                        WHERE d.identifier = q.identifier AND d.request_id = q.id::text),
                      q.created_at < h.created_at))
), hidden_databases AS (
  UPDATE databases d SET hidden_from = 'team'
    FROM handovers h
   WHERE d.namespace = h.namespace AND d.created_at <= h.since
     AND (d.status <> 'present' OR d.health = 'missing'
          OR greatest(d.read_at, d.created_at) < h.created_at)
)
UPDATE team_namespaces t SET team_since = h.since FROM handovers h WHERE t.namespace = h.namespace`;

/** A cleanup deletes a preview's history. This hides what is left if there was none, or it failed. */
export async function hideFromPreviews(tx: Queryable, namespace: string): Promise<void> {
  await tx.$executeRaw`
    WITH hidden_requests AS (
      UPDATE deployment_requests SET hidden_from = 'preview'
       WHERE namespace = ${namespace} AND hidden_from IS NULL AND type = 'DELETE' AND status = 'SUCCESS'
    )
    UPDATE databases SET hidden_from = 'preview'
     WHERE namespace = ${namespace} AND hidden_from IS NULL AND status = 'gone'`;
}
