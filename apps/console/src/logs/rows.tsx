/** Renders only the visible rows. They have one height, and as many characters as fit. */
import { Button } from '@mantine/core';
import { useElementSize } from '@mantine/hooks';
import { IconArrowDown } from '@tabler/icons-react';
import { type ReactNode, useLayoutEffect, useRef, useState } from 'react';
import type { Line, LogBuffer } from './buffer.ts';

/** As in logs.css. */
const ROW_PX = 20;
/** Rendered above and below the window, so that scrolling shows no gaps. */
const SPARE_ROWS = 30;
/** Even without wrapping, because browsers are slow to lay out very long rows. */
const COLUMNS_MAX = 1_000;

type Columns = {
  /** How many characters a row can have. */
  readonly columns: number;
  /** Must be rendered, because it measures the width. */
  readonly ruler: ReactNode;
};

/** The ruler is as wide as the text, and its child is ten characters wide. */
export function useColumns(wraps: boolean): Columns {
  const { ref: allRef, width: allPx } = useElementSize();
  const { ref: tenRef, width: tenPx } = useElementSize();
  const fitting = Math.max(20, Math.floor((allPx / (tenPx || 1)) * 10));
  const ruler = (
    <div className="log-ruler" ref={allRef}>
      <div ref={tenRef} />
    </div>
  );
  return { columns: wraps ? fitting : COLUMNS_MAX, ruler };
}

/** @param props.current the selected match. Each new object scrolls to it. */
export function Rows(props: {
  readonly buffer: LogBuffer;
  readonly current: { readonly match: number } | null;
  readonly children: ReactNode;
}) {
  const { buffer, current, children } = props;
  const { region, top, sticks, onScroll, jumpToEnd } = useScrolling(buffer, current);
  const rowCount = buffer.end.row - buffer.start.row;
  const windowRows = Math.ceil(innerHeight / ROW_PX);
  const topRow = Math.min(sticks ? rowCount : Math.floor(top / ROW_PX), rowCount - windowRows);
  const from = buffer.start.row + Math.max(0, topRow - SPARE_ROWS);
  const to = Math.min(buffer.end.row, from + 2 * windowRows + 2 * SPARE_ROWS);
  const lines = buffer.lines.slice(buffer.findIndex('row', from), buffer.findIndex('row', to) + 1);
  return (
    <div className="log-frame">
      <div
        ref={region}
        className="log"
        role="region"
        aria-label="Log"
        tabIndex={0}
        onScroll={onScroll}
      >
        {children}
        <div style={{ height: rowCount * ROW_PX, paddingTop: (from - buffer.start.row) * ROW_PX }}>
          {lines.map((line) => (
            <LineRows key={line.row} {...{ buffer, line, from, to }} current={current?.match} />
          ))}
        </div>
      </div>
      {!sticks && (
        <Button className="log-jump" leftSection={<IconArrowDown size={16} />} onClick={jumpToEnd}>
          Jump to latest
        </Button>
      )}
    </div>
  );
}

const toPx = (buffer: LogBuffer, row: number) => (row - buffer.start.row) * ROW_PX;
const isAtEnd = (it: Element) => it.scrollTop + it.clientHeight >= it.scrollHeight - 2;

function useScrolling(buffer: LogBuffer, current: { readonly match: number } | null) {
  const region = useRef<HTMLDivElement>(null);
  const [{ top, sticks }, setScroll] = useState({ top: 0, sticks: true });
  /** The line at the top. It stays there when older lines are dropped, or the rows change. */
  const anchor = useRef<{ line: Line; px: number; top: number } | null>(null);
  const onScroll = () => {
    if (region.current === null) return;
    const { scrollTop } = region.current;
    // New lines also move the end away, so only a move up stops sticking.
    const hasMovedUp = scrollTop < (anchor.current?.top ?? 0);
    const hasArrived = isAtEnd(region.current);
    const line = buffer.lines[buffer.findIndex('row', buffer.start.row + scrollTop / ROW_PX)];
    anchor.current = line ? { line, px: toPx(buffer, line.row), top: scrollTop } : null;
    setScroll((last) => ({ top: scrollTop, sticks: hasArrived || (last.sticks && !hasMovedUp) }));
  };
  useLayoutEffect(() => {
    anchor.current = null;
    // oxlint-disable-next-line react/set-state-in-effect -- a `key` would also reset the focus and the ruler
    setScroll({ top: 0, sticks: true });
  }, [buffer]);
  useLayoutEffect(() => {
    const [element, at] = [region.current, anchor.current];
    if (element === null) return;
    // The user may have scrolled up since the last scroll event.
    if (sticks && (isAtEnd(element) || element.scrollTop >= (at?.top ?? 0))) {
      element.scrollTop = element.scrollHeight;
      if (at) at.top = element.scrollTop;
    } else if (!sticks && at && toPx(buffer, at.line.row) !== at.px) {
      element.scrollTop = at.top + toPx(buffer, at.line.row) - at.px;
      onScroll();
    }
  });
  useLayoutEffect(() => {
    const line = current && buffer.lines[buffer.findIndex('match', current.match)];
    if (!line || region.current === null) return;
    const offset = buffer.findMatches(line.text)[current.match - line.match] ?? 0;
    const { clientHeight, clientWidth, scrollHeight } = region.current;
    const rowPx = toPx(buffer, line.row + Math.floor(offset / buffer.columns));
    const charPx = (region.current.querySelector('.log-ruler > *')?.clientWidth ?? 0) / 10;
    region.current.scrollTo(
      (offset % buffer.columns) * charPx - clientWidth / 2,
      rowPx - clientHeight / 2,
    );
    setScroll({ top: region.current.scrollTop, sticks: scrollHeight <= clientHeight });
  }, [buffer, current]);
  const jumpToEnd = () => {
    // The button disappears, and would take the focus with it.
    region.current?.focus({ preventScroll: true });
    region.current?.scrollTo(0, region.current.scrollHeight);
    onScroll();
  };
  return { region, top, sticks, onScroll, jumpToEnd };
}

function LineRows(props: {
  readonly buffer: LogBuffer;
  readonly line: Line;
  readonly from: number;
  readonly to: number;
  readonly current: number | undefined;
}) {
  const { buffer, line, from, to, current } = props;
  const matches = buffer.findMatches(line.text);
  const first = Math.max(0, from - line.row);
  const end = Math.min(to - line.row, Math.ceil(line.text.length / buffer.columns) || 1);
  const rows = Array.from({ length: end - first }, (_, index) => first + index);
  // The time is an attribute, so that it isn't copied with the text.
  const time = line.time && first === 0 ? new Date(line.time).toTimeString().slice(0, 8) : null;
  return (
    <div className="log-line" data-time={time}>
      {rows.map((row) => (
        <span key={row}>
          {buffer.cutRow(line, row, matches).map(({ text, className, match }, index) =>
            match === null ? (
              <span key={index} className={className}>
                {text}
              </span>
            ) : (
              <mark key={index} aria-current={match === current}>
                {text}
              </mark>
            ),
          )}
        </span>
      ))}
    </div>
  );
}
