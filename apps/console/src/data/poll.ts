/** How pages read: again and again, or exactly once. The session's client has the deadline. */
import { type UseQueryResult, useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { isRefusal } from './errors.ts';

const POLL_INTERVAL_MS = 5_000;
/** Refusals are in the audit trail, which a forgotten tab must not fill. */
const REFUSED_INTERVAL_MS = 300_000;
/** Each poll reads all loaded pages. A longer list stands still. */
const POLLED_PAGES_MAX = 3;
const PAGE_ROWS = 100;

type Key = readonly unknown[];
type Read<Data> = (signal: AbortSignal) => Promise<Data>;

/** After a failure, `data` is the last answer. Both are empty until the first call has ended. */
export type Answer<Data> = { readonly data: Data | undefined; readonly error: Error | null };

export type PagedList<Item> = Answer<readonly Item[]> & {
  /** Null on the last page. */
  readonly loadMore: (() => void) | null;
  readonly isPolled: boolean;
};

function useAnswer<Data>(
  query: Pick<UseQueryResult<Data>, 'data' | 'error' | 'errorUpdateCount'>,
): Answer<Data> {
  // A query without data forgets its error during each new try. The page would flicker.
  const [lastError, setLastError] = useState(query.error);
  if (query.error !== null && query.error !== lastError) setLastError(query.error);
  const hasOnlyFailed = query.data === undefined && query.errorUpdateCount > 0;
  const error = query.error ?? (hasOnlyFailed ? lastError : null);
  return { data: isRefusal(error) ? undefined : query.data, error };
}

function intervalAfter(error: Error | null): number {
  return isRefusal(error) ? REFUSED_INTERVAL_MS : POLL_INTERVAL_MS;
}

/** Asks again while the page is visible. */
export function usePoll<Data>(key: Key, read: Read<Data>): Answer<Data> {
  const query = useQuery({
    queryKey: ['poll', ...key],
    queryFn: ({ signal }) => read(signal),
    refetchInterval: ({ state }) => intervalAfter(state.error),
    // Otherwise, a page that is opened again would first show the past as if it were current.
    gcTime: 0,
  });
  return useAnswer(query);
}

/** For what is audited, or must stay as the user saw it. Only a new key asks again. */
export function useOnce<Data>(key: Key, read: Read<Data>): Answer<Data> {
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

type ListPage<Item> = { readonly items: readonly Item[]; readonly nextCursor: string | null };
type Position = { readonly limit: number; readonly cursor?: string };

const isShort = (data?: { pages: unknown[] }) => (data?.pages.length ?? 0) <= POLLED_PAGES_MAX;

export function usePagedList<Item>(
  key: Key,
  read: (position: Position, signal: AbortSignal) => Promise<ListPage<Item>>,
  limit = PAGE_ROWS,
): PagedList<Item> {
  const first: Position = { limit };
  const query = useInfiniteQuery({
    queryKey: ['poll', ...key],
    queryFn: ({ pageParam, signal }) => read(pageParam, signal),
    initialPageParam: first,
    getNextPageParam: ({ nextCursor }: ListPage<Item>): Position | null =>
      nextCursor === null ? null : { limit, cursor: nextCursor },
    refetchInterval: ({ state }) => isShort(state.data) && intervalAfter(state.error),
    staleTime: ({ state }) => (isShort(state.data) ? 0 : 'static'),
    gcTime: 0,
  });
  const { data, error } = useAnswer(query);
  return {
    data: data?.pages.flatMap((page) => page.items),
    error,
    loadMore: query.hasNextPage ? () => void query.fetchNextPage() : null,
    isPolled: isShort(data),
  };
}
