/** Starts or schedules restore tests. */
import { TextInput } from '@mantine/core';
import { bodyOf } from '@windlass/api-client';
import { verifyEveryDaysMax } from '@windlass/database-model';
import { shortName } from '@windlass/team-model';
import { useState } from 'react';
import { Loaded } from '../components/page.tsx';
import { useSession } from '../session/session.ts';
import { Confirm } from './confirm.tsx';
import { toAccepted, useSeenDatabase } from './database.tsx';
import { type DatabaseView, toCommand } from './database-view.ts';
import type { DialogProps } from './dialog.ts';

const SUGGESTED_DAYS = 7;

function CopyNote({ of: { database } }: { readonly of: DatabaseView }) {
  return (
    <div>
      A test restores the latest data into a temporary copy, and then deletes the copy. It needs
      quota for one replica with {database.spec.storage} of storage.
    </div>
  );
}

export function VerifyDialog({ name }: DialogProps<'verify-database'>) {
  const { api } = useSession();
  const seen = useSeenDatabase(name);
  const start = async (idempotencyKey: string) => {
    const params = { path: { id: name }, header: { 'X-Request-ID': idempotencyKey } };
    const accepted = await bodyOf(api.POST('/api/v1/databases/{id}/verify', { params, body: {} }));
    return toAccepted(`Test a restore of ${shortName(name)}`, accepted.operation);
  };
  return (
    <Confirm
      question={`test a restore of ${shortName(name)}?`}
      verb="Start test"
      command={seen.data && toCommand('verify', seen.data.database)}
      change={seen.data ? start : null}
    >
      <Loaded once result={seen}>
        {(it) => <CopyNote of={it} />}
      </Loaded>
    </Confirm>
  );
}

export function ScheduleVerifyDialog({ name }: DialogProps<'schedule-verify'>) {
  const { api } = useSession();
  const seen = useSeenDatabase(name);
  const database = seen.data?.database;
  const [typed, setTyped] = useState<string | null>(null);
  const text = typed ?? String(database?.verifyEveryDays ?? SUGGESTED_DAYS);
  const days = text.trim() === '' ? null : Number(text);
  const isValid =
    days === null || (Number.isInteger(days) && days >= 1 && days <= verifyEveryDaysMax);
  const canSave = database !== undefined && isValid && days !== database.verifyEveryDays;
  const save = async () => {
    const params = { path: { id: name } };
    await api.PATCH('/api/v1/databases/{id}', { params, body: { verifyEveryDays: days } });
    return `Restore tests of ${shortName(name)} are ${days === null ? 'off' : 'scheduled'}.`;
  };
  const options = { verifyEveryDays: text.trim() || 'none' };
  return (
    <Confirm
      question={`schedule restore tests of ${shortName(name)}?`}
      verb="Save"
      command={database && toCommand('schedule-verify', database, options)}
      change={canSave ? save : null}
    >
      <TextInput
        label="Days between tests"
        description="Leave it empty to turn them off."
        error={!isValid && `Enter a whole number from 1 to ${verifyEveryDaysMax}.`}
        errorProps={{ role: 'alert' }}
        styles={{ wrapper: { maxWidth: '9rem' } }}
        value={text}
        onChange={({ target }) => setTyped(target.value)}
      />
      <Loaded once result={seen}>
        {(it) => <CopyNote of={it} />}
      </Loaded>
    </Confirm>
  );
}
