import { type ApiClient, bodyOf } from '@windlass/api-client';
import { useSession } from '../session/session.ts';
import { usePoll } from './poll.ts';
import { useScope } from './scope.ts';

/** The frame and the pages share one request. It has the header's filter. */
export function useOverview() {
  return useOverviewFrom(useSession().api);
}

export function useOverviewFrom(api: ApiClient) {
  const [query] = useScope();
  return usePoll(['overview', query], (signal) =>
    bodyOf(api.GET('/api/v1/overview', { params: { query }, signal })),
  );
}
