/**
 * Reads the feed without gaps. IDs alone aren't enough: a transaction can take an ID early and
 * commit late, when a reader has already passed it. So each row has the number of its transaction,
 * and the order is (txid, id). A reader only sees transactions that are older than all running
 * ones. No earlier row can appear after that.
 *
 * An ID of the feed is `<txid>-<id>`. `N-0` means that all transactions below N were read.
 */

import { required } from '@windlass/base';
import type { Postgres } from '@windlass/postgres';
import { sql } from '@windlass/postgres/sql';
import type { Scope } from '@windlass/team-model';
import { hasName } from '../list-in-scope.ts';
import { inScope, selectEntryHiddenFrom } from '../scope.ts';
import type { ActivityFilter, ActivityRecord } from './contract.ts';

type Feed = {
  readonly items: readonly ActivityRecord[];
  readonly lastId: string;
  readonly gap: boolean;
};

/**
 * The feed after an ID, oldest first. Null means from now on, and only returns the newest ID.
 * `gap`: rows after `afterId` were pruned, or the ID doesn't belong to this database's feed.
 */
export async function readActivity(
  { prisma }: Postgres,
  scope: Scope,
  filter: ActivityFilter,
  afterId: string | null,
  limit: number,
): Promise<Feed> {
  const after = afterId === null ? null : parseId(afterId);
  const { txid = null, id = null } = after ?? {};
  const { kind = null, identifier = null, since = null } = filter;
  const request = filter.request?.toLowerCase() ?? null;
  // Reads the bounds and the rows in one snapshot. Always returns a row. Its txid is null if there
  // is nothing new. A horizon in the future comes from the server where a dump was made, and is
  // ignored.
  const rows = await prisma.$queryRaw<FeedRow[]>`
    SELECT b."end"::text, b.pruned, b.future, a.txid::text, a.id, a."userId", a.namespace, a.kind,
           a.identifier, a.request, a.type, a.data, a.at
      FROM (SELECT pg_snapshot_xmin(pg_current_snapshot()) AS "end",
                   coalesce((${txid}::xid8, ${id}::bigint) < (h.txid, h.id)
                              AND h.txid < pg_snapshot_xmax(pg_current_snapshot()), false) AS pruned,
                   coalesce(${txid}::xid8 > pg_snapshot_xmax(pg_current_snapshot()), false) AS future
              FROM activity_horizon h) b
      LEFT JOIN LATERAL (
        SELECT a.txid, a.id, a.user_id AS "userId", a.namespace, a.kind, a.identifier,
               a.request_id AS request, a.type, a.data, a.at
          FROM activity a
         WHERE (a.txid, a.id) > (${txid}::xid8, ${id}::bigint)
           AND a.txid < b."end"
           -- Without coalesce, the planner expects almost no rows to pass, and sorts all newer ones.
           AND coalesce(${inScope('a', scope, selectEntryHiddenFrom(sql`a.identifier`))}
                 AND (${request}::text IS NULL OR a.request_id::text = ${request})
                 AND (${kind}::text IS NULL OR a.kind = ${kind})
                 AND (${identifier}::text IS NULL OR ${hasName('a', identifier)})
                 AND (${since}::timestamptz IS NULL OR a.at >= ${since}), false)
         ORDER BY a.txid, a.id
         LIMIT ${limit}
      ) a ON true
     ORDER BY a.txid, a.id`;
  const { end, pruned, future } = required(rows[0], "the feed's bounds");
  if (after === null) return { items: [], lastId: `${end}-0`, gap: afterId !== null };
  if (future) return { items: [], lastId: `${end}-0`, gap: true };
  const items = rows.flatMap((row) => (row.txid === null ? [] : [toActivityRecord(row)]));
  const last = items.at(-1);
  const more = items.length === limit && last !== undefined;
  return { items, lastId: more ? last.id : `${end}-0`, gap: pruned };
}

/** xid8 goes up to 2^64, bigint up to 2^63. A longer ID isn't from this feed. */
function parseId(text: string): { readonly txid: string; readonly id: string } | null {
  const [, txid, id] = /^(\d{1,19})-(\d{1,18})$/.exec(text) ?? [];
  return txid === undefined || id === undefined ? null : { txid, id };
}

type FeedRow = Omit<ActivityRecord, 'id'> & {
  readonly end: string;
  readonly pruned: boolean;
  readonly future: boolean;
  readonly txid: string | null;
  readonly id: bigint;
};

function toActivityRecord(row: FeedRow): ActivityRecord {
  return {
    id: `${row.txid}-${row.id}`,
    userId: row.userId,
    namespace: row.namespace,
    kind: row.kind,
    identifier: row.identifier,
    request: row.request,
    type: row.type,
    data: row.data,
    at: row.at,
  };
}
