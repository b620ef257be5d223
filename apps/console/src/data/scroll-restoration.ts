/**
 * Restores the position in a list after Back. The browser can't do that, because the rows only
 * arrive after it has tried.
 */
import { type MouseEvent, type RefObject, useEffect, useEffectEvent, useRef } from 'react';

/** About as many steps as browsers keep in their history. */
const POSITIONS_MAX = 50;

/** True from Back or Forward until the position is restored, or the user navigates away. */
let isReturning = false;
addEventListener('popstate', () => (isReturning = true));
// wouter dispatches these events.
for (const type of ['pushState', 'replaceState']) {
  addEventListener(type, () => (isReturning = false));
}

type Memory<Value> = {
  readonly keep: (key: string, value: Value) => void;
  readonly recall: (key: string) => Value | undefined;
};

/** Stores values for Back and Forward. A new visit to the page discards them. */
export function createMemory<Value>(): Memory<Value> {
  const values = new Map<string, Value>();
  return {
    keep(key: string, value: Value): void {
      values.delete(key);
      values.set(key, value);
      for (const oldest of [...values.keys()].slice(0, -POSITIONS_MAX)) values.delete(oldest);
    },
    recall(key: string): Value | undefined {
      if (!isReturning) values.delete(key);
      return values.get(key);
    },
  };
}

const leftRows = createMemory<{ list: string; key: string | undefined; index: number }>();

type RowParentProps<Parent> = {
  readonly ref: RefObject<Parent | null>;
  readonly onClickCapture: (event: MouseEvent) => void;
};

/**
 * After Back, the row whose link was followed gets the focus. If it is gone, the row at its index
 * does. Spread the result on the parent of the rows.
 */
export function useReturnToRow<Parent extends HTMLElement>(
  list: string,
  rows: readonly { readonly key: string }[],
): RowParentProps<Parent> {
  const ref = useRef<Parent>(null);
  const restore = useEffectEvent(() => {
    const left = leftRows.recall(location.href);
    if (left?.list !== list) return;
    isReturning = false;
    const found = rows.findIndex(({ key }) => key === left.key);
    const row = ref.current?.children[found >= 0 ? found : Math.min(left.index, rows.length - 1)];
    row?.querySelector('a')?.focus({ preventScroll: true });
    row?.scrollIntoView({ block: 'center' });
  });
  useEffect(() => restore(), []);
  // Runs before the link changes the URL.
  const onClickCapture = ({ target, currentTarget }: MouseEvent) => {
    const link = target instanceof Element ? target.closest('a') : null;
    const index = [...currentTarget.children].findIndex((row) => row.contains(link));
    if (index >= 0) leftRows.keep(location.href, { list, key: rows[index]?.key, index });
  };
  return { ref, onClickCapture };
}
