/** Hooks that poll data, or fetch it once. The session's API client sets the deadline. */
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
import { createMemory } from './scroll-restoration.ts';

const POLL_INTERVAL_MS = 5_000;
/** Rejected requests are recorded in the audit trail, which a forgotten tab must not fill. */
const REJECTED_INTERVAL_MS = 300_000;

type Key = readonly unknown[];
type Read<Data> = (signal: AbortSignal) => Promise<Data>;

/** After a failure, `data` is the last response. Both are empty until the first request ends. */
export type QueryResult<Data> = { readonly data: Data | undefined; readonly error: Error | null };

export type PagedList<Item> = QueryResult<readonly Item[]> & {
  /** Null at the end of the list. */
  readonly showMore: (() => void) | null;
  /** True if loading more rows would replace the current ones. */
  readonly isFull: boolean;
  /** Null while the start of the list is shown. */
  readonly showEarlier: (() => void) | null;
};

function useQueryResult<Data>(
  query: Pick<UseQueryResult<Data>, 'data' | 'error' | 'errorUpdateCount'>,
): QueryResult<Data> {
  // A query without data forgets its error during each new attempt. The page would flicker.
  const [lastError, setLastError] = useState(query.error);
  if (query.error !== null && query.error !== lastError) setLastError(query.error);
  const hasOnlyFailed = query.data === undefined && query.errorUpdateCount > 0;
  const error = query.error ?? (hasOnlyFailed ? lastError : null);
  return { data: isRejection(error) ? undefined : query.data, error };
}

function getIntervalAfter(error: Error | null, intervalMs: number): number {
  if (error === null) return intervalMs;
  return isRejection(error) ? REJECTED_INTERVAL_MS : POLL_INTERVAL_MS;
}

function usePolledQuery<Data>(key: Key, read: Read<Data>, intervalMs = POLL_INTERVAL_MS) {
  return useQuery({
    queryKey: ['poll', ...key],
    queryFn: ({ signal }) => read(signal),
    refetchInterval: ({ state }) => getIntervalAfter(state.error, intervalMs),
    // Otherwise, a page that is opened again would first show stale data as current.
    gcTime: 0,
  });
}

/** Polls while the page is visible. */
export function usePoll<Data>(key: Key, read: Read<Data>, intervalMs?: number): QueryResult<Data> {
  return useQueryResult(usePolledQuery(key, read, intervalMs));
}

/** For audited reads, and data that must stay as the user saw it. Only a new key refetches. */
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

/** Changing the filters resets the range to the top of the list. */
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
