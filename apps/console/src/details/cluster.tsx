/** The tabs for the pods, logs and events of a deployment or database. */
import { bodyOf, type Schemas } from '@windlass/api-client';
import { formatCount } from '@windlass/base';
import { type Column, DataTable } from '../components/data-table.tsx';
import { Loaded } from '../components/page.tsx';
import { Ago, State } from '../components/text.tsx';
import { usePoll } from '../data/poll.ts';
import { useSession } from '../session/session.ts';
import type { Subject, Tab } from './details.tsx';
import { Logs } from './logs.tsx';

export function createClusterTabs(subject: Subject): Tab[] {
  return [
    { id: 'pods', label: 'Pods', content: <Pods {...subject} /> },
    { id: 'logs', label: 'Logs', content: <Logs {...subject} /> },
    { id: 'events', label: 'Kubernetes events', content: <Events {...subject} /> },
  ];
}

function PodState({ pod }: { readonly pod: Schemas['Pod'] }) {
  if (pod.deletedAt !== null) return 'Terminating';
  if (pod.ready) return 'ready';
  return <State of="warning">{pod.reason ?? `${pod.phase}, not ready`}</State>;
}

const podColumns: readonly Column<Schemas['Pod']>[] = [
  { title: 'Name', widthRem: 22, phone: 'name', cell: (it) => it.name },
  { title: 'Status', widthRem: 12, phone: 'state', cell: (it) => <PodState pod={it} /> },
  { title: 'Revision', widthRem: 6, phone: 'hidden', cell: (it) => it.revision },
  { title: 'Restarts', widthRem: 6, phone: 'hidden', cell: (it) => it.restarts },
  { title: 'Created', widthRem: 9, phone: 'hidden', cell: (it) => <Ago at={it.createdAt} /> },
  { title: 'Message', cell: (it) => it.message },
];

/** All components that use this hook share one request. */
export function usePods({ kind, name }: Subject) {
  const { api } = useSession();
  return usePoll([kind, name, 'pods'], (signal) =>
    bodyOf(api.GET(`/api/v1/${kind}s/{id}/pods`, { params: { path: { id: name } }, signal })),
  );
}

function Pods({ kind, name }: Subject) {
  const result = usePods({ kind, name });
  const columns = podColumns.filter(({ title }) => kind === 'deployment' || title !== 'Revision');
  return (
    <Loaded result={result}>
      {({ items }) => (
        <DataTable
          label="Pods"
          items={items}
          columns={columns}
          getKey={(it) => it.name}
          empty="No pods found."
        />
      )}
    </Loaded>
  );
}

const eventColumns: readonly Column<Schemas['ClusterEvent']>[] = [
  { title: 'Last seen', widthRem: 8, phone: 'state', cell: (it) => <Ago at={it.lastSeenAt} /> },
  {
    title: 'Reason',
    widthRem: 14,
    phone: 'name',
    cell: (it) => <State of={it.type}>{it.reason}</State>,
  },
  {
    title: 'Object',
    widthRem: 20,
    phone: 'hidden',
    cell: ({ object }) => `${object.kind.toLowerCase()}/${object.name}`,
  },
  {
    title: 'Message',
    cell: (it) => (it.count > 1 ? `${it.message} (${formatCount(it.count, 'time')})` : it.message),
  },
];

function Events({ kind, name }: Subject) {
  const { api } = useSession();
  const result = usePoll([kind, name, 'events'], (signal) =>
    bodyOf(api.GET(`/api/v1/${kind}s/{id}/events`, { params: { path: { id: name } }, signal })),
  );
  return (
    <Loaded result={result}>
      {({ items }) => (
        <DataTable
          label="Kubernetes events"
          items={items}
          columns={eventColumns}
          getKey={(it) => [it.object.name, it.reason, it.firstSeenAt, it.message].join(' ')}
          empty="No events found. Kubernetes usually keeps them for an hour."
        />
      )}
    </Loaded>
  );
}
