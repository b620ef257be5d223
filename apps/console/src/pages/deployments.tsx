import { bodyOf, type Schemas } from '@windlass/api-client';
import { useFilters } from '../data/address.ts';
import { usePagedList } from '../data/poll.ts';
import { type Column, PagedTable } from '../parts/data-table.tsx';
import { Filters, OwnerFilters, optionsOf, SelectFilter, TextFilter } from '../parts/filters.tsx';
import { Page } from '../parts/page.tsx';
import { Ago, Image, PageLink, Quiet, State } from '../parts/text.tsx';
import { useSession } from '../session/session.ts';

const healths = [
  'Degraded',
  'Progressing',
  'Missing',
  'Unknown',
  'Suspended',
  'Deleting',
  'Healthy',
] as const;
const healthOptions = {
  '': 'any',
  'degraded,progressing': 'degraded, progressing',
  ...optionsOf(healths),
};

const columns: readonly Column<Schemas['Deployment']>[] = [
  { title: 'Health', widthRem: 8, phone: 'state', cell: (it) => <State of={it.health} /> },
  {
    title: 'Name',
    widthRem: 14,
    phone: 'name',
    cell: (it) => <PageLink to={`/deployments/${it.identifier}`}>{it.identifier}</PageLink>,
  },
  { title: 'Image', widthRem: 18, phone: 'hidden', cell: (it) => <Image name={it.image} /> },
  {
    title: 'Ready',
    widthRem: 5,
    phone: 'hidden',
    cell: (it) => <span className="digits">{`${it.readyReplicas}/${it.replicas}`}</span>,
  },
  {
    title: 'Revision',
    widthRem: 9,
    phone: 'hidden',
    cell: (it) => (
      <>
        <span className="digits">{it.revision}</span> <Quiet>{it.changedBy}</Quiet>
      </>
    ),
  },
  { title: 'Changed', widthRem: 9, phone: 'hidden', cell: (it) => <Ago at={it.changedAt} /> },
  { title: 'Why', cell: (it) => (it.health === 'Healthy' ? null : it.healthMessage) },
];

export default function DeploymentsPage() {
  const { api } = useSession();
  const filters = useFilters('search', 'health', 'namespace', 'team', 'user');
  const health = healths.filter((each) => filters.health?.split(',').includes(each.toLowerCase()));
  const list = usePagedList(['deployments', filters], (position, signal) => {
    const query = { ...filters, health, ...position };
    return bodyOf(api.GET('/api/v1/deployments', { params: { query }, signal }));
  });
  return (
    <Page title="Deployments">
      <Filters>
        <SelectFilter name="health" label="Health" options={healthOptions} />
        <TextFilter name="search" label="Name" />
        <OwnerFilters />
      </Filters>
      <PagedTable
        label="Deployments"
        list={list}
        columns={columns}
        keyOf={(it) => it.identifier}
        empty={
          Object.keys(filters).length > 0
            ? 'No deployment matches these filters.'
            : 'There are no deployments yet. Create one with “windlass apply”.'
        }
      />
    </Page>
  );
}
