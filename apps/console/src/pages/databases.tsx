import { bodyOf, type Schemas } from '@windlass/api-client';
import type { Column } from '../components/data-table.tsx';
import { ResourceList } from '../components/resource-list.tsx';
import { Ago, PageLink, Quiet, State } from '../components/text.tsx';
import { getDatabaseState } from '../data/format.ts';
import { useSession } from '../session/session.ts';

const healths = [
  'unhealthy',
  'degraded',
  'missing',
  'unknown',
  'provisioning',
  'halted',
  'healthy',
] as const;

const columns: readonly Column<Schemas['Database']>[] = [
  {
    title: 'Health',
    widthRem: 8,
    phone: 'state',
    cell: (it) => <State of={getDatabaseState(it)} />,
  },
  {
    title: 'Name',
    widthRem: 14,
    phone: 'name',
    cell: (it) => <PageLink to={`/databases/${it.name}`}>{it.name}</PageLink>,
  },
  {
    title: 'Engine',
    widthRem: 9,
    phone: 'hidden',
    cell: (it) => `${it.engine} ${it.spec.version ?? ''}`,
  },
  { title: 'Replicas', widthRem: 5, phone: 'hidden', cell: (it) => it.spec.replicas },
  { title: 'Storage', widthRem: 6, phone: 'hidden', cell: (it) => it.spec.storage },
  {
    title: 'Last backup',
    widthRem: 10,
    phone: 'hidden',
    cell: (it) => (it.lastBackupAt === null ? <Quiet>none</Quiet> : <Ago at={it.lastBackupAt} />),
  },
  { title: 'Message', cell: (it) => (it.healthStatus === 'healthy' ? null : it.healthMessage) },
];

export default function DatabasesPage() {
  const { api } = useSession();
  return (
    <ResourceList
      kind="database"
      healths={healths}
      read={(query, signal) => bodyOf(api.GET('/api/v1/databases', { params: { query }, signal }))}
      columns={columns}
      getKey={(it) => it.id}
      createCommand="windlass db create"
    />
  );
}
