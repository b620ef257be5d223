/** For each application: what is wrong, its shards by worker, its lag, and its last moves. */
import { Group, SimpleGrid, Skeleton, Stack, Text, Title } from '@mantine/core';
import { bodyOf, type Schemas } from '@windlass/api-client';
import { formatNumber } from '@windlass/base';
import { lazy, Suspense } from 'react';
import { type Column, DataTable } from '../components/data-table.tsx';
import { IssueBanner } from '../components/diagnosis.tsx';
import { Empty, Loaded, Note, Outdated, Page, Section } from '../components/page.tsx';
import { Chip, StateBadge } from '../components/state.tsx';
import { Ago, PageLink } from '../components/text.tsx';
import { describeError } from '../data/errors.ts';
import { capitalize, getTone } from '../data/format.ts';
import { getNowMs } from '../data/now.ts';
import { usePoll } from '../data/poll.ts';
import { useParameter } from '../data/url-params.ts';
import { useSession } from '../session/session.ts';
import { Workers } from './stream-workers.tsx';

const LagChart = lazy(() => import('./lag-chart.tsx'));

type Application = Schemas['StreamApplication'];

const HISTORY_MS = 3_600_000;
const CHART_HEIGHT_PX = 260;

export default function StreamsPage() {
  const { api } = useSession();
  const [chosen] = useParameter('application');
  const result = usePoll(['streams'], (signal) => bodyOf(api.GET('/api/v1/streams', { signal })));
  const { data, error } = result;
  const all = data?.applications ?? [];
  const matches = all.filter(({ name }) => name === chosen);
  const shown = matches.length > 0 ? matches : all;
  return (
    <Page
      title="Streams"
      // With a single application, its own summary would repeat this one.
      state={
        all.length > 1 &&
        data?.state === 'current' &&
        !error && <Text c="dimmed">{data.summary}</Text>
      }
      actions={shown.length < all.length && <PageLink to="/streams">All applications</PageLink>}
    >
      <Loaded result={result} fills="page">
        {({ state, summary, startedAt }) => {
          const isOutdated = error !== null || state === 'stale';
          return (
            <Stack gap="lg">
              {isOutdated && <Outdated>{error ? describeError(error) : `${summary}.`}</Outdated>}
              {state === 'starting' && <Note>{summary}</Note>}
              {all.length === 0 && <NotConnected />}
              {shown.map((it) => (
                <Status
                  key={`${it.stream} ${it.name}`}
                  of={it}
                  isOutdated={isOutdated}
                  startedAt={startedAt}
                />
              ))}
            </Stack>
          );
        }}
      </Loaded>
    </Page>
  );
}

function NotConnected() {
  return (
    <Section>
      <Empty title="Streams are not connected">
        <div>
          Start a lease consumer with the same <Chip>NATS_URL</Chip> and{' '}
          <Chip>NATS_SUBJECT_PREFIX</Chip> as the API. Its shards appear here within seconds.
        </div>
      </Empty>
    </Section>
  );
}

const behindColumns: readonly Column<Application['behind'][number]>[] = [
  { title: 'Worker', widthRem: 10, phone: 'name', cell: (it) => it.worker },
  {
    title: 'Lag',
    cell: ({ summary, error }) => (
      <>
        {summary}
        {error && <div data-tone="critical">{error}</div>}
      </>
    ),
  },
];

const moveColumns: readonly Column<Application['moves'][number]>[] = [
  { title: 'Shard', widthRem: 5.5, phone: 'name', cell: (it) => capitalize(it.name) },
  {
    title: 'Move',
    cell: ({ from, to, reason }) => (
      <>
        {from ?? 'No owner'} → {to ?? 'no owner'}
        <Text c="dimmed" fz={13}>
          Reason: {reason}
        </Text>
      </>
    ),
  },
  { title: 'When', widthRem: 6, phone: 'state', cell: (it) => <Ago at={it.at} /> },
];

function Status(props: {
  readonly of: Application;
  readonly isOutdated: boolean;
  readonly startedAt: string;
}) {
  const { of: it, isOutdated, startedAt } = props;
  const { diagnosis, behind, behindCount, moves, lagHistory } = it;
  const current = diagnosis.severity === 'none' ? diagnosis.state : diagnosis.severity;
  const state = isOutdated ? 'unknown' : current;
  const tone = isOutdated ? 'quiet' : getTone(state);
  return (
    <Stack>
      <div>
        <Group gap="0 0.75rem">
          <Title order={2} fz={18} miw={0}>
            {it.name}
          </Title>
          <StateBadge of={state} tone={tone} />
        </Group>
        <Text c="dimmed">
          Stream {it.stream} · {it.summary}
        </Text>
      </div>
      <IssueBanner
        diagnosis={isOutdated ? { ...diagnosis, stillWorks: null } : diagnosis}
        here="streams"
      />
      <SimpleGrid cols={{ base: 1, lg: 2 }}>
        <Workers of={it} isOutdated={isOutdated} />
        <Section
          order={3}
          title="Highest lag, last hour"
          actions={<Text c="dimmed">{lagHistory.summary}</Text>}
        >
          <Suspense fallback={<Skeleton h={CHART_HEIGHT_PX} animate={false} />}>
            <LagChart of={lagHistory} tone={tone} heightPx={CHART_HEIGHT_PX} />
          </Suspense>
          {getNowMs() - Date.parse(startedAt) < HISTORY_MS && (
            <Note>
              The API started <Ago at={startedAt} />, and has no earlier data.
            </Note>
          )}
        </Section>
        <Section order={3} title="Lagging shards">
          <DataTable
            label="Lagging shards"
            items={behind}
            columns={behindColumns}
            getKey={({ id }) => id}
            empty="No worker has reported a lag of more than a minute."
          />
          {behindCount > behind.length && (
            <Note>and {formatNumber(behindCount - behind.length)} more</Note>
          )}
        </Section>
        <Section order={3} title="Recent lease moves">
          <DataTable
            label="Recent lease moves"
            items={moves}
            columns={moveColumns}
            getKey={({ id, at, to }) => `${id} ${at} ${to}`}
            empty="No lease has moved."
          />
        </Section>
      </SimpleGrid>
    </Stack>
  );
}
