/** Pages of lists. Reading one row more than requested shows whether there is another page. */
import { isUuid } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import type { Page, PageInput, PageKey } from './contract.ts';

/** A page from rows that were read with `take: limit + 1`. @param key of the last item of a page */
export function toPage<Row, Item>(
  rows: readonly Row[],
  { limit }: PageInput,
  item: (row: Row) => Item,
  key: (row: Row) => string,
): Page<Item> {
  const shown = rows.slice(0, limit);
  const last = shown.at(-1);
  const next = rows.length > limit && last !== undefined ? toPageKey(key(last)) : null;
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
