/**
 * The visible window of a list. Each poll refetches the whole window, so its size is limited. For
 * longer lists, the window moves.
 */

export const PAGE_ROWS = 100;
/** Also the number of requests per poll. */
const PAGES_MAX = 3;

export type ListPage<Item> = {
  readonly items: readonly Item[];
  readonly nextCursor: string | null;
};
export type Position = { readonly limit: number; readonly cursor?: string };

export type Range = {
  /** Where the earlier ranges ended. This one starts at the last cursor. */
  readonly cursors: readonly string[];
  /** From 1 to PAGES_MAX. */
  readonly pages: number;
};

export const firstRange: Range = { cursors: [], pages: 1 };

/** @param firstRows on the very first page */
export async function readRange<Item>(
  range: Range,
  firstRows: number,
  read: (position: Position) => Promise<ListPage<Item>>,
): Promise<ListPage<Item> & { readonly range: Range }> {
  const cursor = range.cursors.at(-1);
  let page = await read(cursor === undefined ? { limit: firstRows } : { limit: PAGE_ROWS, cursor });
  const items = [...page.items];
  for (let pages = 1; pages < range.pages && page.nextCursor !== null; pages += 1) {
    page = await read({ limit: PAGE_ROWS, cursor: page.nextCursor });
    items.push(...page.items);
  }
  return { items, nextCursor: page.nextCursor, range };
}

export function isFull({ pages }: Range): boolean {
  return pages === PAGES_MAX;
}

/** Adds one page. If the range is full, starts a new range. */
export function rangeAfter(range: Range, nextCursor: string): Range {
  return isFull(range)
    ? { cursors: [...range.cursors, nextCursor], pages: 1 }
    : { ...range, pages: range.pages + 1 };
}

export function rangeBefore({ cursors }: Range): Range {
  return { cursors: cursors.slice(0, -1), pages: PAGES_MAX };
}
