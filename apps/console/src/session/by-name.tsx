/** Sign-in where the API accepts any name, such as on the local stack. */
import { Button, Stack, TextInput } from '@mantine/core';
import { type ReactNode, useEffect, useState } from 'react';
import { Notice } from './notice.tsx';
import type { ConsoleSettings } from './settings.ts';
import { onSignOutInOtherTab, signOutOtherTabs } from './sign-out.ts';
import { SignedIn } from './signed-in.tsx';

/** The name isn't secret. It is stored so that links also work in a new tab. */
const storageKey = 'windlass.user';
/** The same rule as in the API. Browsers can't even send some other characters in a header. */
const userIdPattern = /^[A-Za-z0-9][A-Za-z0-9._@:|+/=-]{0,253}$/;

type ByNameProps = Pick<ConsoleSettings, 'regions'> & { readonly children: ReactNode };

export function ByName({ regions, children }: ByNameProps) {
  const [userId, setUserId] = useState(() => localStorage.getItem(storageKey));
  useEffect(() => onSignOutInOtherTab(leave), []);
  if (userId === null) {
    const signIn = (name: string) => {
      localStorage.setItem(storageKey, name);
      setUserId(name);
    };
    return <NameForm onName={signIn} />;
  }
  return (
    <SignedIn credentials={{ userId }} regions={regions} signOut={signOut}>
      {children}
    </SignedIn>
  );
}

function signOut(): void {
  signOutOtherTabs();
  leave();
}

/** Reloads, so that the next user sees none of this user's data. */
function leave(): void {
  localStorage.removeItem(storageKey);
  location.reload();
}

function NameForm({ onName }: { readonly onName: (name: string) => void }) {
  const [name, setName] = useState('');
  const [isInvalid, setInvalid] = useState(false);
  return (
    <Notice title="Sign in">
      <form
        onSubmit={(event) => {
          event.preventDefault();
          if (userIdPattern.test(name.trim())) onName(name.trim());
          else setInvalid(true);
        }}
      >
        <Stack>
          <TextInput
            label="Name"
            description='This API accepts any name. On the local stack, "admin" sees everything.'
            error={isInvalid && 'Use 1 to 254 letters, digits and . _ @ : | + / = -'}
            value={name}
            onChange={(event) => setName(event.currentTarget.value)}
            autoFocus
            autoCapitalize="none"
            autoComplete="username"
          />
          <Button type="submit" variant="filled">
            Sign in
          </Button>
        </Stack>
      </form>
    </Notice>
  );
}
