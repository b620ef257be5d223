/** The tabs for the pods, logs, graphs and events of a deployment or database. */
import { Progress, Text } from '@mantine/core';
import { bodyOf, type PodUsage, type Schemas, sumUsage } from '@windlass/api-client';
import { formatCount } from '@windlass/base';
import { type Column, DataTable } from '../components/data-table.tsx';
import { Loaded, Note, Section } from '../components/page.tsx';
import { StateBadge } from '../components/state.tsx';
import { Age, Ago, PageLink } from '../components/text.tsx';
import { getPodState } from '../data/pods.ts';
import { type QueryResult, usePoll } from '../data/poll.ts';
import { useSession } from '../session/session.ts';
import type { Subject, Tab } from './details.tsx';
import { Graphs } from './graphs.tsx';
import { Logs } from './logs.tsx';

export function createClusterTabs(subject: Subject): Tab[] {
  return [
    {
      id: 'pods',
      label: 'Pods',
      content: (
        <Section>
          <Pods {...subject} />
        </Section>
      ),
    },
    { id: 'logs', label: 'Logs', content: <Logs {...subject} /> },
    { id: 'graphs', label: 'Graphs', content: <Graphs {...subject} /> },
    { id: 'events', label: 'Events', content: <Events {...subject} /> },
  ];
}

function renderPodStatus(pod: Schemas['Pod']) {
  const { tone, word } = getPodState(pod);
  return (
    <StateBadge of={word} tone={tone}>
      {tone === 'critical' ? pod.reason : null}
    </StateBadge>
  );
}

/** From here on, a container is close to being throttled or killed. */
const HIGH_PERCENT = 90;

export function Usage({ used, limit, text }: PodUsage) {
  const percent = used !== null && limit !== null && (100 * used) / limit;
  if (percent === false) return text;
  const color = `var(--${percent < HIGH_PERCENT ? 'progress' : 'warning'}-fill)`;
  return (
    <>
      {text}
      <Progress aria-hidden value={percent} color={color} size={4} my={3} />
    </>
  );
}

function createPodColumns({ kind, name }: Subject): Column<Schemas['Pod']>[] {
  const logs = (pod: Schemas['Pod']) => {
    // A container that waits for its restart has no log of its own yet.
    const previous = pod.reason === 'CrashLoopBackOff' ? '&previous=true' : '';
    return (
      <>
        <PageLink to={`/${kind}s/${name}?tab=logs&pod=${pod.name}${previous}`}>{pod.name}</PageLink>
        <Text c="dimmed" fz={13}>
          {[pod.node, pod.message].filter(Boolean).join(' · ')}
        </Text>
      </>
    );
  };
  const columns: Column<Schemas['Pod']>[] = [
    { title: 'Name', phone: 'name', cell: logs },
    { title: 'Status', widthRem: 12, phone: 'state', cell: renderPodStatus },
    { title: 'CPU', widthRem: 8.5, cell: (it) => <Usage {...sumUsage(it, 'cpu')} /> },
    { title: 'Memory', widthRem: 9, cell: (it) => <Usage {...sumUsage(it, 'memory')} /> },
    { title: 'Revision', widthRem: 4.5, phone: 'hidden', cell: (it) => it.revision },
    { title: 'Restarts', widthRem: 4.5, phone: 'hidden', cell: (it) => it.restarts },
    { title: 'Age', widthRem: 3.5, phone: 'hidden', cell: (it) => <Age at={it.createdAt} /> },
  ];
  return columns.filter(({ title }) => kind === 'deployment' || title !== 'Revision');
}

/** All components that use this hook share one request. */
export function usePods({
  kind,
  name,
}: Subject): QueryResult<Omit<Schemas['PodList'], 'nextCursor'>> {
  const { api } = useSession();
  const params = { path: { id: name }, query: { usage: true } };
  return usePoll([kind, name, 'pods', 'usage'], (signal) =>
    bodyOf(api.GET(`/api/v1/${kind}s/{id}/pods`, { params, signal })),
  );
}

/** Those that aren't ready come first. */
export function Pods(subject: Subject) {
  const result = usePods(subject);
  return (
    <Loaded result={result}>
      {({ items, note }) => (
        <>
          <DataTable
            label="Pods"
            items={items.toSorted((a, b) => Number(a.ready) - Number(b.ready))}
            columns={createPodColumns(subject)}
            getKey={(it) => it.name}
            empty="No pods found."
          />
          {note && <Note>{note}</Note>}
        </>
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
    cell: (it) => (
      <StateBadge of={it.type}>
        {it.type === 'Warning' && '▲ '}
        {it.reason}
      </StateBadge>
    ),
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

export function Events({ kind, name }: Subject) {
  const { api } = useSession();
  const result = usePoll([kind, name, 'events'], (signal) =>
    bodyOf(api.GET(`/api/v1/${kind}s/{id}/events`, { params: { path: { id: name } }, signal })),
  );
  return (
    <Section>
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
    </Section>
  );
}
