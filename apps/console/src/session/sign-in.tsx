/** Signs the user in as the API requires, and then shows its children. */
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { ByName } from './by-name.tsx';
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
  const { signIn, regions } = settings;
  switch (signIn.kind) {
    case 'proxy':
      return (
        <SignedIn credentials={noCredentials} regions={regions} signOut={null}>
          {children}
        </SignedIn>
      );
    case 'name':
      return <ByName regions={regions}>{children}</ByName>;
    case 'provider':
      return (
        <ByProvider provider={signIn} regions={regions}>
          {children}
        </ByProvider>
      );
    default:
      return signIn satisfies never;
  }
}
