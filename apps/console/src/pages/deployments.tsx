import { bodyOf, type Schemas } from '@windlass/api-client';
import type { Column } from '../components/data-table.tsx';
import { ResourceList } from '../components/resource-list.tsx';
import { Address, Ago, Image, PageLink, Quiet, State } from '../components/text.tsx';
import { useSession } from '../session/session.ts';

const healths = [
  'Degraded',
  'Progressing',
  'Missing',
  'Unknown',
  'Suspended',
  'Stopped',
  'Deleting',
  'Healthy',
] as const;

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
    widthRem: 7,
    phone: 'hidden',
    // Old pods count as ready, which would hide a stuck rollout.
    cell: (it) => (
      <>
        <span className="digits">{`${it.readyReplicas}/${it.replicas}`}</span>
        {it.updatedReplicas < it.replicas && <Quiet>, {it.updatedReplicas} new</Quiet>}
      </>
    ),
  },
  {
    title: 'Revision',
    widthRem: 10,
    phone: 'hidden',
    cell: (it) => (
      <>
        <span className="digits revision">{it.revision}</span>{' '}
        <Quiet>
          <Address text={it.changedBy ?? ''} />
        </Quiet>
      </>
    ),
  },
  { title: 'Changed', widthRem: 9, phone: 'hidden', cell: (it) => <Ago at={it.changedAt} /> },
  { title: 'Message', cell: (it) => (it.health === 'Healthy' ? null : it.healthMessage) },
];

export default function DeploymentsPage() {
  const { api } = useSession();
  return (
    <ResourceList
      kind="deployment"
      healths={healths}
      read={(query, signal) =>
        bodyOf(api.GET('/api/v1/deployments', { params: { query }, signal }))
      }
      columns={columns}
      getKey={(it) => it.identifier}
      createCommand="windlass apply"
    />
  );
}
