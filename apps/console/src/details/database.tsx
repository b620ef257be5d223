/** The cards that only databases have: how to connect, and what can be restored. */

import { Button, Group, Stack, Text } from '@mantine/core';
import { bodyOf, type Schemas } from '@windlass/api-client';
import { formatAddress } from '@windlass/base';
import { routeRoles } from '@windlass/team-model';
import { useState } from 'react';
import { Command, Copyable } from '../components/copy.tsx';
import { ACTIONS, type Column, DataTable } from '../components/data-table.tsx';
import { Empty, Facts, Loaded, Section } from '../components/page.tsx';
import { RecoveryTimeline, useBackups } from '../components/recovery-window.tsx';
import { disableWithoutRole } from '../components/role.tsx';
import { StateBadge } from '../components/state.tsx';
import { Ago } from '../components/text.tsx';
import { findMissingRole } from '../data/permissions.ts';
import { useOnce, usePoll } from '../data/poll.ts';
import { toCommand } from '../dialogs/database-view.ts';
import { DialogButton, RowButton } from '../dialogs/openers.tsx';
import { useSession } from '../session/session.ts';

export type CardProps = { readonly of: Schemas['DatabaseDetails']; readonly showsActions: boolean };

const byId = (id: string, signal: AbortSignal) => ({ params: { path: { id } }, signal });

function Values({ of }: { readonly of: Readonly<Record<string, string | null>> }) {
  const values = Object.entries(of).map(([label, text]) => [
    label,
    text && <Copyable key={label} label={label.toLowerCase()} text={text} />,
  ]);
  return <Facts of={Object.fromEntries(values)} />;
}

const logins = {
  owner: {
    label: 'credentials',
    route: 'credentials',
    role: routeRoles.getDatabaseCredentials,
    options: [],
  },
  readOnly: {
    label: 'read-only credentials',
    route: 'read-only/credentials',
    role: routeRoles.getReadOnlyCredentials,
    options: ['--read-only'],
  },
} as const;

type LoginProps = Pick<CardProps, 'of'> & { readonly login: (typeof logins)[keyof typeof logins] };

export function Connection({ of: it, showsActions }: CardProps) {
  const { api } = useSession();
  const result = usePoll(['database', it.name, 'connection'], (signal) =>
    bodyOf(api.GET('/api/v1/databases/{id}/connection', byId(it.name, signal))),
  );
  return (
    <Section title="Connection">
      <Loaded result={result}>
        {({ host, port, database, secret, external }) => (
          <Values
            of={{
              Address: `${host}:${port}`,
              External: external && formatAddress(external.host, external.port),
              Database: database,
              Secret: secret.name,
            }}
          />
        )}
      </Loaded>
      {showsActions && (
        <Stack gap="sm" mt="sm">
          <Login of={it} login={logins.owner} />
          {it.spec.readOnlyLogin && <Login of={it} login={logins.readOnly} />}
          <LoginSwitch of={it} />
          <Text c="dimmed" fz={13}>
            Viewing credentials is recorded in the audit log.
          </Text>
        </Stack>
      )}
    </Section>
  );
}

function LoginSwitch({ of: it }: Pick<CardProps, 'of'>) {
  if (it.operator !== 'cloudnative-pg' || !it.allowedOperations.includes('set-access')) return null;
  const turnsOn = !it.plannedSpec.readOnlyLogin;
  return (
    <DialogButton dialog={{ kind: 'read-only-login', name: it.name, turnsOn }}>
      {turnsOn ? 'Turn on read-only login' : 'Turn off read-only login'}
    </DialogButton>
  );
}

function Login({ of: it, login }: LoginProps) {
  const { me } = useSession();
  const [isShown, setShown] = useState(false);
  const missingRole = findMissingRole(me, it.namespace, login.role);
  const toggle = {
    onClick: () => setShown(!isShown),
    children: `${isShown ? 'Hide' : 'Show'} ${login.label}`,
  };
  return (
    <>
      {isShown && missingRole === null && <Credentials of={it} login={login} />}
      {missingRole === null && <Command args={[...toCommand('shell', it), ...login.options]} />}
      <Button {...disableWithoutRole(missingRole, toggle)} />
    </>
  );
}

function Credentials({ of: { name }, login: { route } }: LoginProps) {
  const { api } = useSession();
  const result = useOnce(['database', name, route], (signal) =>
    bodyOf(api.GET(`/api/v1/databases/{id}/${route}`, byId(name, signal))),
  );
  return (
    <Loaded once result={result}>
      {(it) => <Values of={{ User: it.username, Password: it.password }} />}
    </Loaded>
  );
}

export function RecoveryWindow({ of: { name, spec, status }, showsActions }: CardProps) {
  const result = useBackups(name);
  const { items = [], latestRestoreAt } = result.data ?? {};
  const isOff = spec.backupSchedule === null;
  const turnOn = isOff && showsActions && status === 'present' && !spec.halted && (
    <DialogButton dialog={{ kind: 'database', name, action: 'schedule-backups' }}>
      Turn on backups
    </DialogButton>
  );
  const restore = showsActions && items.some((it) => it.status === 'done') && (
    <DialogButton dialog={{ kind: 'restore-database', name }}>
      {latestRestoreAt ? 'Restore to a point in time' : 'Restore a backup'}
    </DialogButton>
  );
  const actions = items.length > 0 && (
    <Group gap="sm">
      {turnOn}
      {restore}
    </Group>
  );
  return (
    <Section title="Recovery window" actions={actions}>
      <Loaded result={result}>
        {(list) =>
          items.length > 0 ? (
            <RecoveryTimeline of={list} />
          ) : (
            <Empty title={isOff ? 'Backups are off' : 'No backups yet'}>
              <Text c="dimmed">
                {isOff
                  ? 'If the volumes are lost, so is all data.'
                  : 'You can restore once the first scheduled backup has succeeded.'}
              </Text>
              {turnOn}
            </Empty>
          )
        }
      </Loaded>
    </Section>
  );
}

export function Backups(props: CardProps) {
  const { name } = props.of;
  const items = useBackups(name).data?.items ?? [];
  const columns: readonly Column<(typeof items)[number]>[] = [
    { title: 'Result', widthRem: 8, phone: 'state', cell: (it) => <StateBadge of={it.status} /> },
    {
      title: 'Name',
      phone: 'name',
      cell: (it) => (
        <>
          <code>{it.name}</code>
          <Text c="var(--critical-text)" fz={13}>
            {it.reason}
          </Text>
        </>
      ),
    },
    { title: 'Created', widthRem: 10, cell: (it) => <Ago at={it.createdAt} /> },
    { title: 'Size', widthRem: 8, cell: (it) => it.size },
    {
      title: ACTIONS,
      widthRem: 6,
      cell: ({ name: backup, status }) =>
        props.showsActions &&
        status === 'done' && (
          <div className="steps">
            <RowButton
              label={`Restore ${backup}`}
              dialog={{ kind: 'restore-database', name, backup }}
            >
              Restore
            </RowButton>
          </div>
        ),
    },
  ];
  const shown = columns.filter(({ title }) => title !== 'Size' || items.some(({ size }) => size));
  return (
    <Stack>
      <RecoveryWindow {...props} />
      {items.length > 0 && (
        <Section title="Backups">
          <DataTable label="Backups" items={items} columns={shown} getKey={(it) => it.name} />
        </Section>
      )}
    </Stack>
  );
}
