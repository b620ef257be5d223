/** New data never moves a row while the pointer or the keyboard is in the list. */
import { type FocusEvent, useLayoutEffect, useRef, useState } from 'react';
import { keepOrder, type Row, toRows } from './keep-order.ts';

/** Spread `listProps` on the element around the rows. */
export function useSteadyRows<Item>(items: readonly Item[], getKey: (item: Item) => string) {
  const [hasPointer, setHasPointer] = useState(false);
  const [hasFocus, setHasFocus] = useState(false);
  const shown = useRef<readonly Row<Item>[]>([]);
  const current = toRows(items, getKey);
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
