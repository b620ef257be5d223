import { bodyOf, type Schemas } from '@windlass/api-client';
import { useSession } from '../session/session.ts';
import { type QueryResult, usePoll } from './poll.ts';

/** One item for each namespace of the user's pools, including the free ones. */
export function usePreviews(): QueryResult<readonly Schemas['Preview'][]> {
  const { globalApi } = useSession();
  return usePoll(
    ['previews'],
    async (signal) => (await bodyOf(globalApi.GET('/api/v1/previews', { signal }))).items,
  );
}
