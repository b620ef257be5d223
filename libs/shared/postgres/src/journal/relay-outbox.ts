/**
 * Passes unsent outbox rows to the publisher. Several relays can run at the same time: each row
 * stays locked by one of them until it is marked as sent, so they never send the same row twice. If
 * a relay dies before that, the row is sent again, and the stream drops the duplicate by its ID.
 */

import type { Postgres } from '../connect.ts';
import type * as Model from '../generated/client.ts';
import { empty, sql } from '../query.ts';
import type { OutboxRow } from './contract.ts';

/** Returns the IDs that were sent. Needs a timeout of a few seconds: the transaction stays open. */
type Publish = (rows: readonly OutboxRow[]) => Promise<readonly string[]>;

/**
 * Locks up to `limit` unsent rows (SKIP LOCKED), passes them to `publish`, and marks those whose
 * IDs it returns as sent. Returns how many rows were locked and sent.
 *
 * @param afterId skips the rows up to this one
 */
export function relayOutbox(
  { hotPath }: Postgres,
  limit: number,
  publish: Publish,
  afterId?: string,
): Promise<{ readonly locked: number; readonly sent: number }> {
  const condition = afterId === undefined ? empty : sql`AND id > ${afterId}::uuid`;
  return hotPath.$transaction(async (client) => {
    // The IDs sort by time, so the oldest rows come first. With a condition on the ID, PostgreSQL
    // may scan the primary key, including the sent rows. So the usual statement has none.
    const rows = await client.$queryRaw<UnsentRow[]>`
      SELECT id, kind, identifier, request_id AS request, revision, traceparent,
             created_at AS "createdAt"
        FROM outbox
       WHERE sent_at IS NULL ${condition}
       ORDER BY id
       LIMIT ${limit}
         FOR UPDATE SKIP LOCKED`;
    if (rows.length === 0) return { locked: 0, sent: 0 };
    const locked = new Set(rows.map(({ id }) => id));
    const sentIds = (await publish(rows.map(toOutboxRow))).filter((id) => locked.has(id));
    const sent = await client.$queryRaw<unknown[]>`
      UPDATE outbox SET sent_at = clock_timestamp()
       WHERE id = ANY(${sentIds}::uuid[]) AND sent_at IS NULL
      RETURNING id`;
    return { locked: rows.length, sent: sent.length };
  });
}

type UnsentRow = Omit<OutboxRow, 'revision'> & Pick<Model.Outbox, 'revision'>;

function toOutboxRow(row: UnsentRow): OutboxRow {
  return { ...row, revision: Number(row.revision) };
}
