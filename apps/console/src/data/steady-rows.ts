/** New data never moves a row while the pointer or the keyboard focus is in the list. */
import { type FocusEvent, useLayoutEffect, useRef, useState } from 'react';

type Row<Item> = { readonly key: string; readonly item: Item; readonly isGone: boolean };

/** Handlers that track whether the pointer or the focus is in the list. */
type ListProps = {
  readonly onPointerEnter: () => void;
  readonly onPointerLeave: () => void;
  readonly onFocus: () => void;
  readonly onBlur: (event: FocusEvent) => void;
};

type SteadyRows<Item> = { readonly rows: readonly Row<Item>[]; readonly listProps: ListProps };

/** Spread `listProps` on the element around the rows. */
export function useSteadyRows<Item>(
  items: readonly Item[],
  getKey: (item: Item) => string,
): SteadyRows<Item> {
  const [hasPointer, setHasPointer] = useState(false);
  const [hasFocus, setHasFocus] = useState(false);
  const shown = useRef<readonly Row<Item>[]>([]);
  const current = toRows(items, getKey);
  // oxlint-disable-next-line react/refs -- the rows on the screen; as state, they would cause a render loop
  const rows = keepOrder(hasPointer || hasFocus ? shown.current : [], current);
  useLayoutEffect(() => {
    shown.current = rows;
  });
  const listProps = {
    onPointerEnter: () => setHasPointer(true),
    onPointerLeave: () => setHasPointer(false),
    onFocus: () => setHasFocus(true),
    onBlur: (event: FocusEvent) => setHasFocus(event.currentTarget.contains(event.relatedTarget)),
  };
  return { rows, listProps };
}

/** Keeps the visible rows in their order, with current data, and appends new rows. */
export function keepOrder<Item>(
  shown: readonly Row<Item>[],
  current: readonly Row<Item>[],
): Row<Item>[] {
  const rows = new Map(shown.map((row) => [row.key, { ...row, isGone: true }]));
  for (const row of current) rows.set(row.key, row);
  return [...rows.values()];
}

/** Items can have the same key, such as two problems of one resource. Each gets its own row. */
export function toRows<Item>(items: readonly Item[], getKey: (item: Item) => string): Row<Item>[] {
  const counts = new Map<string, number>();
  return items.map((item) => {
    const key = getKey(item);
    const count = (counts.get(key) ?? 0) + 1;
    counts.set(key, count);
    return { key: `${count} ${key}`, item, isGone: false };
  });
}
