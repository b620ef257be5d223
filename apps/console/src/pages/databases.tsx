import { Text } from '@mantine/core';
import { bodyOf, type Schemas } from '@windlass/api-client';
import { shortName } from '@windlass/team-model';
import { Command } from '../components/copy.tsx';
import type { Column } from '../components/data-table.tsx';
import { ResourceList } from '../components/resource-list.tsx';
import { StateBadge } from '../components/state.tsx';
import { Ago, PageLink } from '../components/text.tsx';
import { formatEngine, getDatabaseState } from '../data/format.ts';
import { useOverview } from '../data/overview.ts';
import { listNamespacesOutsidePools } from '../data/permissions.ts';
import { DialogButton } from '../dialogs/openers.tsx';
import { useSession } from '../session/session.ts';

type Database = Schemas['Database'];

const healths = [
  'unhealthy',
  'degraded',
  'missing',
  'unknown',
  'provisioning',
  'halted',
  'healthy',
] as const;

const columns: readonly Column<Database>[] = [
  {
    title: 'Status',
    widthRem: 7.5,
    phone: 'state',
    cell: (it) => <StateBadge of={getDatabaseState(it)} />,
  },
  { title: 'Namespace', widthRem: 8, cell: (it) => it.namespace },
  { title: 'Team', widthRem: 7, phone: 'hidden', cell: (it) => it.team },
  { title: 'Engine', widthRem: 9.5, cell: formatEngine },
  {
    title: 'Disk used',
    widthRem: 6.5,
    phone: 'hidden',
    cell: ({ usage: { disk } }) =>
      disk ? `${disk.usedPercent}%` : <Text c="dimmed">Unknown</Text>,
  },
  {
    title: 'Last backup',
    widthRem: 8,
    phone: 'hidden',
    cell: (it) => (it.lastBackupAt ? <Ago at={it.lastBackupAt} /> : <Text c="dimmed">None</Text>),
  },
];

export default function DatabasesPage() {
  const { api, me } = useSession();
  // A healthy database can have a failed operation, or lack backups. Only its diagnosis says so.
  const problems = useOverview().data?.problems;
  const renderName = ({ name, healthStatus, healthMessage }: Database) => {
    const found = problems?.find((each) => each.kind === 'database' && each.name === name);
    return (
      <>
        <b>
          <PageLink to={`/databases/${name}`}>{shortName(name)}</PageLink>
        </b>
        <Text c={found ? `var(--${found.severity}-text)` : 'dimmed'} fz={13}>
          {found && <b aria-hidden>{found.severity === 'critical' ? '!' : '▲'} </b>}
          {found?.title ?? (healthStatus !== 'healthy' && healthMessage)}
        </Text>
      </>
    );
  };
  return (
    <ResourceList
      kind="database"
      healths={healths}
      read={(query, signal) => bodyOf(api.GET('/api/v1/databases', { params: { query }, signal }))}
      columns={[{ title: 'Name', phone: 'name', cell: renderName }, ...columns]}
      getKey={(it) => it.id}
      firstStep={<Command args={['db', 'create', 'orders', '--engine', 'postgres']} />}
      actions={
        listNamespacesOutsidePools(me).length > 0 && (
          <DialogButton variant="filled" dialog={{ kind: 'create-database' }}>
            New database
          </DialogButton>
        )
      }
    />
  );
}
