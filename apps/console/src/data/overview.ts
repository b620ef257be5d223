import { bodyOf } from '@windlass/api-client';
import { useSession } from '../session/session.ts';
import { usePoll } from './poll.ts';

export function useOverview() {
  const { api } = useSession();
  return usePoll(['overview'], (signal) => bodyOf(api.GET('/api/v1/overview', { signal })));
}
