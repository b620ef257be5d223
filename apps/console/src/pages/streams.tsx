/** One row per worker, with one mark per shard. The shape of a mark shows the shard's lag. */
import { Group, Title } from '@mantine/core';
import { bodyOf, type Schemas } from '@windlass/api-client';
import { formatAge, formatCount } from '@windlass/base';
import { type Column, DataTable } from '../components/data-table.tsx';
import { Explanation } from '../components/diagnosis.tsx';
import { Loaded, Note, Page, Section } from '../components/page.tsx';
import { Ago, PageLink, Quiet, State } from '../components/text.tsx';
import { usePoll } from '../data/poll.ts';
import { useFilters } from '../data/url-params.ts';
import { useSession } from '../session/session.ts';

type Application = Schemas['StreamApplication'];

/** The row of the unread shards. */
const UNASSIGNED = 'unassigned';

const marks = {
  seconds: { shape: '·', text: 'seconds behind', tone: undefined },
  minutes: { shape: '○', text: 'minutes behind', tone: undefined },
  long: { shape: '●', text: 'over 30 min behind', tone: 'warning' },
  unread: { shape: '×', text: 'unread', tone: 'warning' },
};

type Shard = { readonly id: string; readonly title: string; readonly lag: keyof typeof marks };
type Reader = {
  readonly name: string;
  readonly state: string;
  readonly summary: string;
  readonly shards: readonly Shard[];
};

export default function StreamsPage() {
  const { me } = useSession();
  return (
    <Page title="Streams">
      {me.jobs.includes('streams') ? (
        <Streams />
      ) : (
        <Note>Streams are not connected. They appear here once a consumer reports its status.</Note>
      )}
    </Page>
  );
}

function Streams() {
  const { api } = useSession();
  const { application } = useFilters('application');
  const result = usePoll(['streams'], (signal) => bodyOf(api.GET('/api/v1/streams', { signal })));
  return (
    <Loaded result={result}>
      {({ state, summary, applications }) => {
        const chosen = applications.filter(({ name }) => name === application);
        const shown = chosen.length > 0 ? chosen : applications;
        // With a single application, its own summary would repeat this one.
        const isRepeated = state === 'current' && applications.length === 1;
        return (
          <>
            <Group gap="0 1rem">
              {state === 'stale' ? (
                <State of="warning">{summary}</State>
              ) : (
                !isRepeated && <Quiet>{summary}</Quiet>
              )}
              {shown.length < applications.length && (
                <PageLink to="/streams">All applications</PageLink>
              )}
            </Group>
            {shown.map((each) => (
              <ApplicationStatus key={`${each.stream} ${each.name}`} of={each} />
            ))}
          </>
        );
      }}
    </Loaded>
  );
}

const behindColumns: readonly Column<Application['behind'][number]>[] = [
  { title: 'Worker', widthRem: 14, phone: 'name', cell: (it) => it.worker },
  { title: 'State', cell: (it) => it.summary },
];

const moveColumns: readonly Column<Application['moves'][number]>[] = [
  { title: 'Shard', widthRem: 6, phone: 'name', cell: (it) => it.name },
  { title: 'When', widthRem: 8, phone: 'state', cell: (it) => <Ago at={it.at} /> },
  {
    title: 'Move',
    cell: (it) => (
      <>
        {`${it.from ?? 'unassigned'} -> ${it.to ?? 'unassigned'}`} <Quiet>({it.reason})</Quiet>
      </>
    ),
  },
];

function ApplicationStatus({ of: it }: { readonly of: Application }) {
  const { diagnosis, behind, behindCount, moves } = it;
  return (
    <>
      <Group gap="0 1rem" mt="md" mb="xs">
        <Title order={2} miw={0}>
          {it.stream} / {it.name}
        </Title>
        {diagnosis.severity !== 'none' && (
          <b>
            <State of={diagnosis.severity} />
          </b>
        )}
        <Quiet>{it.summary}</Quiet>
      </Group>
      {diagnosis.severity !== 'none' && (
        <Section order={3} title="Status">
          <div className="line">
            <Explanation diagnosis={diagnosis} here="streams" />
          </div>
        </Section>
      )}
      <Workers of={it} />
      {behind.length > 0 && (
        <Section order={3} title="Behind">
          <DataTable
            headless
            label="Behind"
            items={behind}
            columns={behindColumns}
            getKey={({ id }) => id}
          />
          {behindCount > behind.length && <Note>and {behindCount - behind.length} more</Note>}
        </Section>
      )}
      {moves.length > 0 && (
        <Section order={3} title="Moves">
          <DataTable
            headless
            label="Moves"
            items={moves}
            columns={moveColumns}
            getKey={({ id, at, to }) => `${id} ${at} ${to}`}
          />
        </Section>
      )}
    </>
  );
}

function toReaders({ workers, unread }: Application): Reader[] {
  const readers: Reader[] = workers.map((worker) => ({
    ...worker,
    shards: worker.shards.map(({ id, name, lag, lagSeconds }) => ({
      id,
      lag,
      title: `${name}: ${formatAge(lagSeconds * 1_000)} behind`,
    })),
  }));
  if (unread.length === 0) return readers;
  const shards = unread.map(({ id, name }): Shard => ({ id, lag: 'unread', title: name }));
  const summary = `${formatCount(unread.length, 'shard')} unread`;
  return [...readers, { name: UNASSIGNED, state: 'warning', summary, shards }];
}

function Workers({ of: application }: { readonly of: Application }) {
  const { shardsPerWorkerMax: max, otherWorkers } = application;
  const columns: readonly Column<Reader>[] = [
    { title: 'Worker', widthRem: 14, phone: 'name', cell: (it) => it.name },
    {
      title: 'Shards',
      widthRem: 22,
      cell: (it) => <Shards of={it.shards} max={it.name === UNASSIGNED ? null : max} />,
    },
    { title: 'State', cell: (it) => <State of={it.state}>{it.summary}</State> },
  ];
  return (
    <Section order={3} title="Workers">
      <DataTable
        headless
        label="Workers"
        items={toReaders(application)}
        columns={columns}
        getKey={(it) => it.name}
        empty="No workers are reporting."
      />
      {otherWorkers.length > 0 && (
        <Note>Holding leases, but not reporting: {otherWorkers.join(', ')}</Note>
      )}
      <Group gap="0 1rem" fz="xs" c="dimmed" py="xs" aria-hidden>
        {Object.values(marks).map(({ shape, text, tone }) => (
          <span key={text}>
            <b data-tone={tone}>{shape}</b> {text}
          </span>
        ))}
        {max !== null && <span>| max shards per worker</span>}
      </Group>
    </Section>
  );
}

function Shards(props: { readonly of: readonly Shard[]; readonly max: number | null }) {
  const { of: shards, max } = props;
  const hasMaximum = max !== null && shards.length <= max;
  return (
    <div
      className="shards"
      role="img"
      aria-label={formatCount(shards.length, 'shard')}
      data-has-maximum={hasMaximum || undefined}
      style={hasMaximum ? { width: `${max + 0.25}rem` } : {}}
    >
      {shards.map(({ id, lag, title }) => (
        <span key={id} title={title} data-tone={marks[lag].tone}>
          {marks[lag].shape}
        </span>
      ))}
    </div>
  );
}
