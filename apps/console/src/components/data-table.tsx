/** The table that all pages use. On a phone, each row becomes two lines. */
import { Button, Table, VisuallyHidden } from '@mantine/core';
import type { ReactNode } from 'react';
import type { PagedList } from '../data/poll.ts';
import { useReturnToRow } from '../data/scroll-restoration.ts';
import { useSteadyRows } from '../data/steady-rows.ts';
import { focusHeading, Loaded, Note } from './page.tsx';

export type Column<Item> = {
  readonly title: string;
  readonly cell: (item: Item) => ReactNode;
  /** Fixed, so that new data moves no column. Columns without a width share the rest. */
  readonly widthRem?: number;
  /** On a phone: `name` and `state` share line 1, `line` gets its own. Default: line 2. */
  readonly phone?: 'name' | 'state' | 'line' | 'hidden';
};

type TableProps<Item> = {
  readonly label: string;
  readonly columns: readonly Column<Item>[];
  readonly getKey: (item: Item) => string;
  /** A sentence for a table without rows. */
  readonly empty?: string;
  /** Hides the column headings. */
  readonly headless?: boolean;
};

/** The heading of this column is only for screen readers. */
export const ACTIONS = 'Actions';

export function DataTable<Item>(props: TableProps<Item> & { readonly items: readonly Item[] }) {
  const { label, columns, items, getKey, empty, headless } = props;
  const { rows, listProps } = useSteadyRows(items, getKey);
  const bodyProps = useReturnToRow<HTMLTableSectionElement>(label, rows);
  if (rows.length === 0) return empty && <Note>{empty}</Note>;
  const getWidthStyle = ({ widthRem }: Column<Item>) => ({
    '--width': widthRem === undefined ? 'auto' : `calc(${widthRem} * var(--column-rem))`,
  });
  return (
    <Table className="rows" aria-label={label} {...listProps}>
      {!headless && (
        <Table.Thead>
          <Table.Tr>
            {columns.map((column) => (
              <Table.Th key={column.title} style={getWidthStyle(column)}>
                {column.title === ACTIONS ? (
                  <VisuallyHidden>{ACTIONS}</VisuallyHidden>
                ) : (
                  column.title
                )}
              </Table.Th>
            ))}
          </Table.Tr>
        </Table.Thead>
      )}
      <Table.Tbody {...bodyProps}>
        {rows.map(({ key, item, isGone }) => (
          <Table.Tr key={key} mod={{ gone: isGone }}>
            {columns.map((column) => (
              <Table.Td key={column.title} data-phone={column.phone} style={getWidthStyle(column)}>
                {column.widthRem ? (
                  column.cell(item)
                ) : (
                  <div className="prose">{column.cell(item)}</div>
                )}
              </Table.Td>
            ))}
          </Table.Tr>
        ))}
      </Table.Tbody>
    </Table>
  );
}

/** The button that has the focus disappears with the rows. */
const replaceRows = (show: () => void) => () => {
  show();
  focusHeading();
  scrollTo(0, 0);
};

export function PagedTable<Item>(
  props: TableProps<Item> & { readonly list: PagedList<Item>; readonly fills?: 'card' },
) {
  const { list, fills, empty = '', ...table } = props;
  const { showMore, isFull, showEarlier } = list;
  return (
    <>
      {showEarlier && (
        <Button my="sm" onClick={replaceRows(showEarlier)}>
          Previous rows
        </Button>
      )}
      <Loaded result={list} fills={fills}>
        {(items) => (
          <>
            <DataTable
              {...table}
              items={items}
              empty={showMore || showEarlier ? 'No results on this page.' : empty}
            />
            {showMore && (
              <Button mt="sm" onClick={isFull ? replaceRows(showMore) : showMore}>
                {isFull ? 'Next rows' : 'Load more'}
              </Button>
            )}
          </>
        )}
      </Loaded>
    </>
  );
}
