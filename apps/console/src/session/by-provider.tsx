/** Sign-in on the login page of an OpenID Connect provider. Read next: oidc.ts. */
import { Anchor, Button } from '@mantine/core';
import { getErrorMessage } from '@windlass/base';
import { type ReactNode, useCallback, useEffect, useState } from 'react';
import { Notice } from './notice.tsx';
import type { Login } from './oidc.ts';
import type { ConsoleSettings, Provider } from './settings.ts';
import { onSignOutInOtherTab, signOutOtherTabs } from './sign-out.ts';
import { SignedIn } from './signed-in.tsx';

type ByProviderProps = Pick<ConsoleSettings, 'regions'> & {
  readonly provider: Provider;
  readonly children: ReactNode;
};

type State =
  | { readonly kind: 'waiting' }
  | { readonly kind: 'signed-in'; readonly login: Login }
  | { readonly kind: 'signed-out' }
  | { readonly kind: 'failed'; readonly problem: string };

/** Aborted by a sign-out. Signing in again loads the page again. */
const signedIn = new AbortController();

export function ByProvider({ provider, regions, children }: ByProviderProps) {
  const [state, setState] = useState<State>({ kind: 'waiting' });
  const leave = useCallback(() => {
    signedIn.abort();
    setState({ kind: 'signed-out' });
  }, []);
  useEffect(() => onSignOutInOtherTab(leave), [leave]);
  useEffect(() => {
    import('./oidc.ts')
      .then(({ logIn }) => logIn(provider, signedIn.signal))
      // Another tab may have signed out in the meantime.
      .then((login) =>
        setState((now) =>
          login === null || now.kind === 'signed-out' ? now : { kind: 'signed-in', login },
        ),
      )
      .catch((error: unknown) => {
        const problem = getErrorMessage(error);
        setState({ kind: 'failed', problem });
      });
  }, [provider]);

  // After an error, going back to the provider takes a click. This prevents a redirect loop.
  const again = (
    <Button variant="filled" onClick={() => location.reload()}>
      Sign in again
    </Button>
  );
  switch (state.kind) {
    case 'waiting':
      return <Notice title="Signing in…" />;
    case 'failed':
      return (
        <Notice title="Sign-in failed" problem={state.problem}>
          {again}
          <Anchor href="?login=token">Sign in with a token</Anchor>
        </Notice>
      );
    case 'signed-out':
      return <Notice title="You are signed out">{again}</Notice>;
    case 'signed-in': {
      const { token, logOut } = state.login;
      const signOut = () => {
        leave();
        signOutOtherTabs();
        logOut();
      };
      return (
        <SignedIn credentials={{ token }} regions={regions} signOut={signOut}>
          {children}
        </SignedIn>
      );
    }
    default:
      return state satisfies never;
  }
}
