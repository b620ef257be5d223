import { QueryClient } from '@tanstack/react-query';

export const queryClient = new QueryClient({
  defaultOptions: {
    // The API client has its own retries. The API may be reachable while the browser is "offline".
    queries: { retry: false, networkMode: 'always' },
    mutations: { networkMode: 'always' },
  },
});
