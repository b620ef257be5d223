import { bodyOf, type Schemas } from '@windlass/api-client';
import { useFilters } from '../data/address.ts';
import { usePagedList } from '../data/poll.ts';
import { databaseState } from '../data/words.ts';
import { type Column, PagedTable } from '../parts/data-table.tsx';
import { Filters, OwnerFilters, optionsOf, SelectFilter, TextFilter } from '../parts/filters.tsx';
import { Page } from '../parts/page.tsx';
import { Ago, PageLink, Quiet, State } from '../parts/text.tsx';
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
const healthOptions = {
  '': 'any',
  'unhealthy,degraded': 'unhealthy, degraded',
  ...optionsOf(healths),
};

const columns: readonly Column<Schemas['Database']>[] = [
  { title: 'Health', widthRem: 8, phone: 'state', cell: (it) => <State of={databaseState(it)} /> },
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
    title: 'Last good backup',
    widthRem: 10,
    phone: 'hidden',
    cell: (it) => (it.lastBackupAt === null ? <Quiet>none</Quiet> : <Ago at={it.lastBackupAt} />),
  },
  { title: 'Why', cell: (it) => (it.healthStatus === 'healthy' ? null : it.healthMessage) },
];

export default function DatabasesPage() {
  const { api } = useSession();
  const filters = useFilters('search', 'health', 'namespace', 'team', 'user');
  const health = healths.filter((each) => filters.health?.split(',').includes(each));
  const list = usePagedList(['databases', filters], (position, signal) => {
    const query = { ...filters, health, ...position };
    return bodyOf(api.GET('/api/v1/databases', { params: { query }, signal }));
  });
  return (
    <Page title="Databases">
      <Filters>
        <SelectFilter name="health" label="Health" options={healthOptions} />
        <TextFilter name="search" label="Name" />
        <OwnerFilters />
      </Filters>
      <PagedTable
        label="Databases"
        list={list}
        columns={columns}
        keyOf={(it) => it.id}
        empty={
          Object.keys(filters).length > 0
            ? 'No database matches these filters.'
            : 'There are no databases yet. Create one with “windlass db create”.'
        }
      />
    </Page>
  );
}
