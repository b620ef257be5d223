/** The tabs that only databases have. */
import { Button } from '@mantine/core';
import { bodyOf, type Schemas } from '@windlass/api-client';
import { useState } from 'react';
import { type Column, DataTable } from '../components/data-table.tsx';
import { Loaded, Note } from '../components/page.tsx';
import { Ago, State } from '../components/text.tsx';
import { useOnce, usePoll } from '../data/poll.ts';
import { useSession } from '../session/session.ts';

type Named = { readonly name: string };

const byId = (id: string, signal: AbortSignal) => ({ params: { path: { id } }, signal });

function Values(props: { readonly label: string; readonly of: Record<string, string | null> }) {
  return (
    <DataTable
      headless
      label={props.label}
      items={Object.entries(props.of).filter(([, value]) => value !== null)}
      getKey={([field]) => field}
      columns={[
        { title: 'Field', widthRem: 8, phone: 'name', cell: ([field]) => field },
        { title: 'Value', cell: ([, value]) => <code>{value}</code> },
      ]}
    />
  );
}

export function Connection({ name }: Named) {
  const { api } = useSession();
  const result = usePoll(['database', name, 'connection'], (signal) =>
    bodyOf(api.GET('/api/v1/databases/{id}/connection', byId(name, signal))),
  );
  return (
    <Loaded result={result}>
      {({ host, port, database, secret, external }) => (
        <Values
          label="Connection"
          of={{
            Address: `${host}:${port}`,
            External: external && `${external.host}:${external.port}`,
            Database: database,
            Secret: `${secret.name} (${secret.usernameKey}, ${secret.passwordKey})`,
          }}
        />
      )}
    </Loaded>
  );
}

export function Credentials({ name }: Named) {
  const [isShown, setIsShown] = useState(false);
  return (
    <>
      <Note>Viewing credentials is recorded in the audit trail.</Note>
      <Button my="sm" onClick={() => setIsShown(!isShown)}>
        {isShown ? 'Hide credentials' : 'Show credentials'}
      </Button>
      {isShown && <ShownCredentials name={name} />}
    </>
  );
}

function ShownCredentials({ name }: Named) {
  const { api } = useSession();
  const result = useOnce(['database', name, 'credentials'], (signal) =>
    bodyOf(api.GET('/api/v1/databases/{id}/credentials', byId(name, signal))),
  );
  return (
    <Loaded once result={result}>
      {(it) => <Values label="Credentials" of={{ User: it.username, Password: it.password }} />}
    </Loaded>
  );
}

const backupColumns: readonly Column<Schemas['BackupList']['items'][number]>[] = [
  { title: 'Status', widthRem: 8, phone: 'state', cell: (it) => <State of={it.status} /> },
  { title: 'Created', widthRem: 14, cell: (it) => <Ago at={it.createdAt} /> },
  { title: 'Size', widthRem: 9, cell: (it) => it.size },
  { title: 'Name', phone: 'name', cell: (it) => <code>{it.name}</code> },
];

export function Backups({ name }: Named) {
  const { api } = useSession();
  const result = usePoll(['database', name, 'backups'], (signal) =>
    bodyOf(api.GET('/api/v1/databases/{id}/backups', byId(name, signal))),
  );
  return (
    <Loaded result={result}>
      {({ items }) => (
        <>
          <Note>
            A restore creates a new database and does not change this one:
            <br />
            <code>windlass db restore {name} BACKUP NEW_NAME</code>
          </Note>
          <DataTable
            label="Backups"
            items={items}
            columns={backupColumns}
            getKey={(it) => it.name}
            empty="No backups yet."
          />
        </>
      )}
    </Loaded>
  );
}
