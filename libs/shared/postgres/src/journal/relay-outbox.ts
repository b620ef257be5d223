/**
 * Passes unsent outbox rows to the publisher. Several relays can run at the same time: each row
 * stays locked by one of them until it is marked as sent, so they never send the same row twice. If
 * a relay dies before that, the row is sent again, and the stream drops the duplicate by its ID.
 */
import type { Postgres } from '../connect.ts';
import type * as Model from '../generated/client.ts';
import type { Journal, OutboxRow } from './contract.ts';

type Publish = Parameters<Journal['relayOutbox']>[1];

/** The transaction stays open during `publish`, which must have a timeout of a few seconds. */
export function relayOutbox(
  { hotPath }: Postgres,
  limit: number,
  publish: Publish,
  afterId?: string,
): Promise<{ readonly locked: number; readonly sent: number }> {
  return hotPath.$transaction(async (client) => {
    const rows = await (afterId === undefined
      ? client.$queryRawUnsafe<UnsentRow[]>(selectUnsent(''), limit)
      : client.$queryRawUnsafe<UnsentRow[]>(selectUnsent('AND id > $2::uuid'), limit, afterId));
    if (rows.length === 0) return { locked: 0, sent: 0 };
    const locked = new Set(rows.map(({ id }) => id));
    const sentIds = (await publish(rows.map(toOutboxRow))).filter((id) => locked.has(id));
    const sent = await client.$queryRawUnsafe<unknown[]>(markStatement, sentIds);
    return { locked: rows.length, sent: sent.length };
  });
}

type UnsentRow = Omit<OutboxRow, 'revision'> & Pick<Model.Outbox, 'revision'>;

function toOutboxRow(row: UnsentRow): OutboxRow {
  return { ...row, revision: Number(row.revision) };
}

/**
 * The IDs sort by time, so the oldest rows come first. With a condition on the ID, PostgreSQL may
 * scan the primary key, including the sent rows. So the usual statement has none.
 */
const selectUnsent = (condition: string) => `
SELECT id, kind, identifier, request_id AS request, revision, traceparent, created_at AS "createdAt"
  FROM outbox
 WHERE sent_at IS NULL ${condition}
 ORDER BY id
 LIMIT $1
   FOR UPDATE SKIP LOCKED`;

const markStatement = `
UPDATE outbox SET sent_at = clock_timestamp()
 WHERE id = ANY($1::uuid[]) AND sent_at IS NULL
RETURNING id`;
