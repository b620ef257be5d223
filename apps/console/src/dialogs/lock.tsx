import { NativeSelect, TextInput } from '@mantine/core';
import { bodyOf } from '@windlass/api-client';
import { useState } from 'react';
import { useSession } from '../session/session.ts';
import { Confirm } from './confirm.tsx';
import type { DialogProps } from './dialog.ts';

/** The token is the one that the user saw, so a later holder is never released. */
export function LockDialog({ scope, lock: { key, holders } }: DialogProps<'lock'>) {
  const { api } = useSession();
  const [token, setToken] = useState(String(holders[0]?.token));
  const [reason, setReason] = useState('');
  const release = async () => {
    const body = { scope, key, token: Number(token), reason: reason.trim() };
    const { summary } = await bodyOf(api.POST('/api/v1/locks/force-release', { body }));
    return summary;
  };
  const options = ['--token', token, '--reason', reason.trim() || 'REASON'];
  if (scope === 'GLOBAL') options.push('--scope', scope);
  // Otherwise, such a key would be read as an option.
  const args = key.startsWith('-') ? [...options, '--', key] : [key, ...options];
  return (
    <Confirm
      question={`force-release the ${scope} lock ${key}?`}
      verb="Force release"
      command={['lock', 'release', ...args]}
      change={reason.trim() === '' ? null : release}
    >
      {holders.length === 1 ? (
        <div title={holders[0]?.identity ?? undefined}>Held by {holders[0]?.summary}</div>
      ) : (
        <NativeSelect
          label="Holder"
          value={token}
          data={holders.map((it) => ({ value: String(it.token), label: it.summary }))}
          onChange={({ target }) => setToken(target.value)}
        />
      )}
      <div>
        This invalidates the holder's token, but does not stop the holder. It may still be running
        when the next client acquires the lock.
      </div>
      <TextInput
        label="Reason"
        description="Recorded in the audit trail with your name."
        aria-required
        value={reason}
        onChange={({ target }) => setReason(target.value)}
      />
    </Confirm>
  );
}
