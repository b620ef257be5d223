/** The tab with the usage of a deployment or database over time, and the changes in that time. */
import { Group, NativeSelect, SegmentedControl, Stack, Text } from '@mantine/core';
import { bodyOf, type Schemas } from '@windlass/api-client';
import { formatAge } from '@windlass/base';
import { lazy, Suspense } from 'react';
import { type Column, DataTable } from '../components/data-table.tsx';
import { Loaded, Loading, Note, Section } from '../components/page.tsx';
import { Time, UserName } from '../components/text.tsx';
import { capitalize } from '../data/format.ts';
import type { Marker } from '../data/graphs.ts';
import { usePoll } from '../data/poll.ts';
import { useParameter } from '../data/url-params.ts';
import { useSession } from '../session/session.ts';
import type { Subject } from './details.tsx';

const UsageChart = lazy(() => import('./usage-chart.tsx'));

const ranges = ['hour', 'day', 'week'] as const;
/** A longer range costs Prometheus more, and changes less. */
const POLL_INTERVALS_MS = { hour: 15_000, day: 60_000, week: 300_000 };

export function Graphs({ kind, name }: Subject) {
  const { api } = useSession();
  const [chosenRange, chooseRange] = useParameter('range');
  const [chosenContainer, chooseContainer] = useParameter('container');
  const range = ranges.find((each) => each === chosenRange) ?? 'hour';
  const params = { path: { id: name }, query: { range } };
  const result = usePoll(
    [kind, name, 'graphs', range],
    (signal) => bodyOf(api.GET(`/api/v1/${kind}s/{id}/graphs`, { params, signal })),
    POLL_INTERVALS_MS[range],
  );
  const containers = [...new Set(result.data?.graphs.map((graph) => graph.container))];
  const container = containers.includes(chosenContainer) ? chosenContainer : containers[0];
  return (
    <Stack>
      <Group gap="sm">
        <SegmentedControl
          aria-label="Time range"
          value={range}
          data={ranges.map((value) => ({ value, label: capitalize(value) }))}
          onChange={chooseRange}
        />
        {containers.length > 1 && (
          <NativeSelect
            aria-label="Container"
            value={container}
            data={containers}
            onChange={(event) => chooseContainer(event.currentTarget.value)}
          />
        )}
        {result.data?.note === null && (
          <Text c="dimmed" fz={13}>
            Since <Time at={result.data.from} />. Peak of the busiest pod, with a point every{' '}
            {formatAge(result.data.stepSeconds * 1_000)}.
          </Text>
        )}
      </Group>
      <Loaded result={result}>{(all) => <Cards {...{ kind, all, container }} />}</Loaded>
    </Stack>
  );
}

const operationColumns: readonly Column<Marker>[] = [
  { title: 'Change', phone: 'line', cell: ({ summary }) => summary },
  { title: 'By', widthRem: 12, cell: ({ createdBy }) => <UserName name={createdBy} /> },
  { title: 'Time', widthRem: 10, cell: ({ at }) => <Time at={at} /> },
];
const revisionColumns: readonly Column<Marker>[] = [
  { title: 'Revision', widthRem: 6, phone: 'name', cell: ({ label }) => label },
  ...operationColumns,
];

function Cards(props: {
  readonly kind: Subject['kind'];
  readonly all: Schemas['Graphs'];
  readonly container: string | undefined;
}) {
  const { kind, all, container } = props;
  if (all.note !== null) {
    return (
      <Section>
        <Note>{all.note}</Note>
      </Section>
    );
  }
  return (
    <Suspense fallback={<Loading />}>
      {all.graphs
        .filter((graph) => graph.container === container)
        .map((graph) => (
          <UsageChart key={graph.metric} of={graph} all={all} />
        ))}
      <Section title="Changes">
        <DataTable
          label="Changes"
          columns={kind === 'deployment' ? revisionColumns : operationColumns}
          items={all.markers}
          getKey={({ at, label }) => `${at} ${label}`}
          empty="No changes in this time."
        />
        {all.markersOmitted && <Note>Older changes are not shown.</Note>}
      </Section>
    </Suspense>
  );
}
