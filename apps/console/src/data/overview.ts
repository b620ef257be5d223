import { type ApiClient, bodyOf, type Schemas } from '@windlass/api-client';
import { useSession } from '../session/session.ts';
import { type QueryResult, usePoll } from './poll.ts';
import { useScope } from './scope.ts';

/** The frame and the pages share one request. It has the header's filter. */
export function useOverview(): QueryResult<Schemas['Overview']> {
  return useOverviewFrom(useSession().globalApi);
}

export function useOverviewFrom(api: ApiClient): QueryResult<Schemas['Overview']> {
  const [query] = useScope();
  return usePoll(['overview', query], (signal) =>
    bodyOf(api.GET('/api/v1/overview', { params: { query }, signal })),
  );
}
