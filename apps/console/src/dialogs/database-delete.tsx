import { Checkbox } from '@mantine/core';
import { bodyOf, type Schemas } from '@windlass/api-client';
import { shortName } from '@windlass/team-model';
import { useState } from 'react';
import { Command } from '../components/copy.tsx';
import { Facts, Failure, Loaded } from '../components/page.tsx';
import { useBackups } from '../components/recovery-window.tsx';
import { useSession } from '../session/session.ts';
import { Confirm } from './confirm.tsx';
import { readView, toAccepted, useSeenDatabase } from './database.tsx';
import { type DatabaseView, sendIfUnchanged, toCommand } from './database-view.ts';
import type { DialogProps } from './dialog.ts';

type Database = Schemas['DatabaseDetails'];

function describeBackups(list: Schemas['BackupList'], { spec }: Database): string {
  if (!list.items.some(({ status }) => status === 'done'))
    return 'There is no completed backup, so nothing can be restored.';
  const kept = 'Kept. You can restore them with the command line.';
  if (list.archive === null) return `${kept} They lack all writes since the last backup.`;
  if (!list.isArchiving) return `${kept} They lack the writes that were not archived.`;
  if (spec.halted) return kept;
  return `${kept} Its last writes are uploaded first, if the database is healthy.`;
}

function Consequences({ of: it, isFinal }: { readonly of: Database; readonly isFinal: boolean }) {
  const backups = useBackups(it.name);
  const data = isFinal ? (
    <b data-tone="critical">Deleted permanently, with its volumes and credentials.</b>
  ) : (
    'Kept. To use it again, create a database with the same name. It still counts towards the quota.'
  );
  return (
    <Facts
      of={{
        Data: data,
        Backups: <Loaded result={backups}>{(list) => describeBackups(list, it)}</Loaded>,
        'Used by':
          it.usedBy.map(shortName).join(', ') || `No deployment in ${it.namespace} names it.`,
      }}
    />
  );
}

export function DeleteDatabaseDialog({ name }: DialogProps<'delete-database'>) {
  const { api } = useSession();
  const seen = useSeenDatabase(name);
  const view = seen.data;
  const [isChecked, setChecked] = useState(false);
  const hasChoice = view?.database.canKeepData && view.database.status === 'present';
  const isFinal = !hasChoice || isChecked;
  const remove = async (shown: DatabaseView, id: string, idempotencyKey: string) => {
    const query = { data: isFinal ? 'delete' : 'keep' } as const;
    const { operation } = await sendIfUnchanged(shown, [], {
      read: () => readView(api, id),
      send: (etag) => {
        const header = { 'If-Match': etag, 'X-Request-ID': idempotencyKey };
        // By ID, because the name may belong to another database by now.
        const params = { path: { id }, query, header };
        return bodyOf(api.DELETE('/api/v1/databases/{id}', { params }));
      },
    });
    return { ...toAccepted(`Delete database ${shortName(name)}`, operation), path: '/databases' };
  };
  const allowed = view?.database.deletionProtection === false ? view : undefined;
  return (
    <Confirm
      question={`delete database ${shortName(name)}?`}
      verb="Delete"
      {...(allowed && { nameToType: shortName(name) })}
      command={
        allowed && [...toCommand('delete', allowed.database), ...(isFinal ? ['--delete-data'] : [])]
      }
      change={
        allowed ? (idempotencyKey) => remove(allowed, allowed.database.id, idempotencyKey) : null
      }
      onOutdated={seen.readAgain}
    >
      <Loaded once result={seen}>
        {({ database }) =>
          allowed ? (
            <Consequences of={database} isFinal={isFinal} />
          ) : (
            <>
              <Failure>This database is protected from deletion. To allow it, run:</Failure>
              <Command args={toCommand('unprotect', database)} />
            </>
          )
        }
      </Loaded>
      {allowed && hasChoice && (
        <Checkbox
          label="Also delete the data"
          checked={isChecked}
          onChange={({ target }) => setChecked(target.checked)}
        />
      )}
    </Confirm>
  );
}
