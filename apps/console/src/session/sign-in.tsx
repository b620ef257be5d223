/** Signs the user in as the API requires, and then shows its children. */
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { ByInput, prefersToken } from './by-input.tsx';
import { ByProvider } from './by-provider.tsx';
import { Notice } from './notice.tsx';
import { readSettings } from './settings.ts';
import { retryIntervalMs, SignedIn } from './signed-in.tsx';

const noCredentials = {};

export function SignIn({ children }: { readonly children: ReactNode }) {
  const { data: settings, errorUpdateCount } = useQuery({
    queryKey: ['session', 'settings'],
    queryFn: readSettings,
    staleTime: 'static',
    retry: false,
    refetchInterval: ({ state }) => state.data === undefined && retryIntervalMs,
  });
  if (settings === undefined) {
    if (errorUpdateCount === 0) return null;
    return <Notice title="No connection" problem="The API is unreachable. Retrying…" />;
  }
  const { kind, provider } = settings.signIn;
  const props = { regions: settings.regions, children };
  if (kind === 'proxy') return <SignedIn credentials={noCredentials} signOut={null} {...props} />;
  if (provider === undefined || prefersToken) return <ByInput kind={kind} {...props} />;
  return <ByProvider provider={provider} {...props} />;
}
