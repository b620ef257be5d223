import { useQueryClient } from '@tanstack/react-query';
import { useCallback, useSyncExternalStore } from 'react';
import { isRejection } from './errors.ts';
import { toServerMs } from './now.ts';

/** The oldest data on the page that failed to refresh. Null if all data is current. */
export function useOutage(): { readonly error: Error; readonly updatedAtMs: number } | null {
  const cache = useQueryClient().getQueryCache();
  const subscribe = useCallback((listener: () => void) => cache.subscribe(listener), [cache]);
  const oldest = useSyncExternalStore(subscribe, () =>
    cache
      .findAll({ queryKey: ['poll'], type: 'active' })
      .map((query) => query.state)
      .filter(({ data, error }) => data !== undefined && error !== null && !isRejection(error))
      .toSorted((a, b) => a.dataUpdatedAt - b.dataUpdatedAt)
      .at(0),
  );
  if (!oldest?.error) return null;
  return { error: oldest.error, updatedAtMs: toServerMs(oldest.dataUpdatedAt) };
}
