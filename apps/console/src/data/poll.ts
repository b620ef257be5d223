/** How pages read: again and again, or exactly once. The session's client has the deadline. */
import { hashKey, type UseQueryResult, useQuery } from '@tanstack/react-query';
import { useEffect, useState } from 'react';
import { isRejection } from './errors.ts';
import {
  firstRange,
  isFull,
  type ListPage,
  PAGE_ROWS,
  type Position,
  type Range,
  rangeAfter,
  rangeBefore,
  readRange,
} from './list-range.ts';
import { createMemory } from './place.ts';

const POLL_INTERVAL_MS = 5_000;
/** Refusals are in the audit trail, which a forgotten tab must not fill. */
const REJECTED_INTERVAL_MS = 300_000;

type Key = readonly unknown[];
type Read<Data> = (signal: AbortSignal) => Promise<Data>;

/** After a failure, `data` is the last answer. Both are empty until the first call has ended. */
export type QueryResult<Data> = { readonly data: Data | undefined; readonly error: Error | null };

export type PagedList<Item> = QueryResult<readonly Item[]> & {
  /** Null at the end of the list. */
  readonly showMore: (() => void) | null;
  /** More rows would replace these. */
  readonly isFull: boolean;
  /** Null while the start of the list is shown. */
  readonly showEarlier: (() => void) | null;
};

function useQueryResult<Data>(
  query: Pick<UseQueryResult<Data>, 'data' | 'error' | 'errorUpdateCount'>,
): QueryResult<Data> {
  // A query without data forgets its error during each new try. The page would flicker.
  const [lastError, setLastError] = useState(query.error);
  if (query.error !== null && query.error !== lastError) setLastError(query.error);
  const hasOnlyFailed = query.data === undefined && query.errorUpdateCount > 0;
  const error = query.error ?? (hasOnlyFailed ? lastError : null);
  return { data: isRejection(error) ? undefined : query.data, error };
}

function intervalAfter(error: Error | null): number {
  return isRejection(error) ? REJECTED_INTERVAL_MS : POLL_INTERVAL_MS;
}

function usePolledQuery<Data>(key: Key, read: Read<Data>) {
  return useQuery({
    queryKey: ['poll', ...key],
    queryFn: ({ signal }) => read(signal),
    refetchInterval: ({ state }) => intervalAfter(state.error),
    // Otherwise, a page that is opened again would first show the past as if it were current.
    gcTime: 0,
  });
}

/** Asks again while the page is visible. */
export function usePoll<Data>(key: Key, read: Read<Data>): QueryResult<Data> {
  return useQueryResult(usePolledQuery(key, read));
}

/** For what is audited, or must stay as the user saw it. Only a new key asks again. */
export function useOnce<Data>(key: Key, read: Read<Data>): QueryResult<Data> {
  const { data, error } = useQuery({
    queryKey: ['once', ...key],
    queryFn: ({ signal }) => read(signal),
    staleTime: 'static',
    refetchOnWindowFocus: false,
    refetchOnReconnect: false,
    gcTime: 0,
  });
  return { data, error };
}

/** @param firstRows before the first click. Each click brings a whole page. */
export function usePagedList<Item>(
  key: Key,
  read: (position: Position, signal: AbortSignal) => Promise<ListPage<Item>>,
  firstRows = PAGE_ROWS,
): PagedList<Item> {
  const [range, setRange] = useRange(hashKey(key));
  // The number of pages isn't in the key, so the rows stay while more are read, or if that fails.
  const query = usePolledQuery([...key, range.cursors], (signal) =>
    readRange(range, firstRows, (position) => read(position, signal)),
  );
  const { data, error } = useQueryResult(query);
  const { refetch } = query;
  const lacksPages = data !== undefined && data.range.pages < range.pages;
  useEffect(() => {
    if (lacksPages) void refetch();
  }, [lacksPages, refetch]);
  const nextCursor = data?.nextCursor ?? null;
  return {
    data: data?.items,
    error,
    showMore: data && nextCursor ? () => setRange(rangeAfter(data.range, nextCursor)) : null,
    isFull: data !== undefined && isFull(data.range),
    showEarlier: range.cursors.length > 0 ? () => setRange(rangeBefore(range)) : null,
  };
}

const ranges = createMemory<Range>();

/** Other filters are another list, which starts at its top. */
function useRange(list: string): [Range, (range: Range) => void] {
  const start = () => ({ list, range: ranges.recall(list) ?? firstRange });
  const [chosen, choose] = useState(start);
  const current = chosen.list === list ? chosen : start();
  if (current !== chosen) choose(current);
  const setRange = (range: Range) => {
    ranges.keep(list, range);
    choose({ list, range });
  };
  return [current.range, setRange];
}
