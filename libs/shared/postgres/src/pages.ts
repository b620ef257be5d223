/** Pages of lists. Reading one row more than fits shows whether there is another page. */
import { isUuid } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import type { Page, PageInput, PageKey } from './contract.ts';
import { type Sql, sql } from './query.ts';

/** A page ends at about this size, so that a request can't take much memory. */
export const pageBytesMax = 1_024 * 1_024;

/** The column that `limitBytes` adds. Only the last row can have true, and never the first. */
type Sized = { isOverflow?: boolean };

type ByteLimit = {
  readonly bytesMax?: number;
  /** SQL: the size of the row `listed`. Default: its length as text. */
  readonly rowBytes?: Sql | undefined;
};

/**
 * SQL: the first rows of a sorted query that fit into `bytesMax`, but at least one, and then one
 * more row with `isOverflow`. PostgreSQL evaluates `sized` only as far as it is read, so it doesn't
 * decompress the later rows.
 */
export function limitBytes(sorted: Sql, limit: ByteLimit = {}): Sql {
  const { bytesMax = pageBytesMax, rowBytes = sql`octet_length(listed::text)` } = limit;
  return sql`
    WITH sized AS MATERIALIZED (
      SELECT listed.*,
             sum(${rowBytes}) OVER so_far > (SELECT ${bytesMax}::int)
               AND row_number() OVER so_far > 1 AS "isOverflow"
        FROM (${sorted}) listed
      WINDOW so_far AS (ROWS UNBOUNDED PRECEDING)
    )
    SELECT * FROM sized
     LIMIT (SELECT place
              FROM (SELECT "isOverflow", row_number() OVER (ROWS UNBOUNDED PRECEDING) AS place
                      FROM sized) numbered
             WHERE "isOverflow" LIMIT 1)`;
}

/** The rows of `limitBytes` that fit, without the column that it adds. */
export function dropOverflow<Row extends object>(rows: readonly (Row & Sized)[]): Row[] {
  return (
    rows
      .filter(({ isOverflow }) => isOverflow !== true)
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- only the added column is removed
      .map(({ isOverflow: _isOverflow, ...row }) => row as Row)
  );
}

/**
 * A page from rows that were read with `LIMIT limit + 1` and `limitBytes`.
 *
 * @param key of the last item of a page
 */
export function toPage<Row extends object, Item>(
  rows: readonly Row[],
  { limit }: PageInput,
  item: (row: Row) => Item,
  key: (row: Row) => string,
): Page<Item> {
  const shown = dropOverflow<Row>(rows.slice(0, limit));
  const last = shown.at(-1);
  const next = rows.length > shown.length && last !== undefined ? toPageKey(key(last)) : null;
  return { items: shown.map(item), next };
}

/** All lists here are ordered by one unique column, which is used for both parts of the key. */
function toPageKey(id: string): PageKey {
  return { after: id, id };
}

/** @throws `invalid-cursor` if the key doesn't belong to this list */
export function afterUuid({ after }: PageInput): string | null {
  if (after !== null && !isUuid(after.id)) throw invalidCursor();
  return after?.id ?? null;
}

/** @throws `invalid-cursor` if the key doesn't belong to this list */
export function afterNumber({ after }: PageInput): bigint | null {
  if (after === null) return null;
  if (!/^\d{1,18}$/.test(after.id)) throw invalidCursor();
  return BigInt(after.id);
}

function invalidCursor(): WindlassError {
  return new WindlassError('invalid-cursor', 'The cursor does not belong to this list.');
}
