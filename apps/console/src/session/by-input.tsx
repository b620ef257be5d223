/** Sign-in with a pasted token, or with any name if the API accepts that, as on the local stack. */
import { Button, Stack, TextInput } from '@mantine/core';
import { parseUserId, userIdBytesMax, userIdForm } from '@windlass/team-model';
import { type ReactNode, useEffect, useState } from 'react';
import { Notice } from './notice.tsx';
import type { ConsoleSettings } from './settings.ts';
import { onSignOutInOtherTab, signOutOtherTabs } from './sign-out.ts';
import { SignedIn } from './signed-in.tsx';

const storageKey = 'windlass.user';

const inputs = {
  name: {
    // The name isn't secret. With localStorage, links also work in a new tab.
    storage: localStorage,
    isValid: (text: string) => parseUserId(text).ok,
    rule: `Use 1 to ${userIdBytesMax} bytes: ${userIdForm}`,
    label: 'Name',
    description: 'This API accepts any name. On the local stack, "admin" sees everything.',
  },
  token: {
    storage: sessionStorage,
    isValid: (text: string) => /^[\w-]+\.[\w-]+\.[\w-]+$/.test(text),
    rule: 'Paste the whole token: three parts, separated by dots.',
    label: 'Token',
    description: 'For a ServiceAccount: kubectl create token NAME -n NAMESPACE --audience AUDIENCE',
  },
};

/** Lets an admin sign in while the identity provider is down. */
export const prefersToken =
  location.search === '?login=token' || sessionStorage.getItem(storageKey) !== null;

type Kind = { readonly kind: keyof typeof inputs };
type ByInputProps = Kind & Pick<ConsoleSettings, 'regions'> & { readonly children: ReactNode };

export function ByInput({ kind, ...props }: ByInputProps) {
  const { storage } = inputs[kind];
  const [value, setValue] = useState(() => storage.getItem(storageKey));
  useEffect(() => onSignOutInOtherTab(leave), []);
  if (value === null) {
    const signIn = (text: string) => {
      storage.setItem(storageKey, text);
      setValue(text);
    };
    return <Form kind={kind} onSubmit={signIn} />;
  }
  const credentials = kind === 'name' ? { userId: value } : { token: value };
  return <SignedIn credentials={credentials} signOut={signOut} {...props} />;
}

function signOut(): void {
  signOutOtherTabs();
  leave();
}

/** Reloads, so that the next user sees none of this user's data. */
function leave(): void {
  for (const { storage } of Object.values(inputs)) storage.removeItem(storageKey);
  location.reload();
}

function Form({ kind, onSubmit }: Kind & { readonly onSubmit: (text: string) => void }) {
  const { isValid, rule, label, description } = inputs[kind];
  const [text, setText] = useState('');
  const [isInvalid, setInvalid] = useState(false);
  return (
    <Notice title="Sign in">
      <form
        onSubmit={(event) => {
          event.preventDefault();
          if (isValid(text.trim())) onSubmit(text.trim());
          else setInvalid(true);
        }}
      >
        <Stack>
          <TextInput
            label={label}
            description={description}
            error={isInvalid && rule}
            type={kind === 'name' ? 'text' : 'password'}
            value={text}
            onChange={(event) => setText(event.currentTarget.value)}
            autoFocus
            autoCapitalize="none"
            autoComplete={kind === 'name' ? 'username' : 'off'}
          />
          <Button type="submit" variant="filled">
            Sign in
          </Button>
        </Stack>
      </form>
    </Notice>
  );
}
