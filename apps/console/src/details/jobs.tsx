/** The scheduled jobs of a deployment, and all its runs. */
import './jobs.css';
import { Group, Stack, Text } from '@mantine/core';
import { bodyOf, type Schemas } from '@windlass/api-client';
import { formatAge } from '@windlass/base';
import { describeSchedule } from '@windlass/kube-model';
import { ACTIONS, type Column, DataTable } from '../components/data-table.tsx';
import { Loaded, Section } from '../components/page.tsx';
import { StateBadge, Tiles } from '../components/state.tsx';
import { Ago, PageLink, UserName } from '../components/text.tsx';
import { capitalize, formatClock, getTone } from '../data/format.ts';
import { useTicking } from '../data/now.ts';
import { usePoll } from '../data/poll.ts';
import { DialogButton, RowButton } from '../dialogs/openers.tsx';
import { useSession } from '../session/session.ts';

type Job = Schemas['Deployment']['jobs'][number];
type Run = Schemas['Run'];

/** As many as fit beside the time of the next run. */
const BARS_MAX = 8;

/** All components that use this hook share one request. */
function useRuns(id: string) {
  const { api } = useSession();
  return usePoll(['deployment', id, 'runs'], (signal) =>
    bodyOf(api.GET('/api/v1/deployments/{id}/runs', { params: { path: { id } }, signal })),
  );
}

/** A log doesn't say how its command has ended, or why it couldn't start. */
export function RunResult({ name, run }: { readonly name: string; readonly run: string }) {
  const found = useRuns(name).data?.items.find((each) => each.name === run);
  return (
    <Group gap="sm" role="group" aria-label="Result">
      {found && <StateBadge of={found.state} />}
      {found?.message && capitalize(found.message)}
    </Group>
  );
}

/** The last runs of a job, oldest first. */
export function RunBars({ name, job }: { readonly name: string; readonly job: string }) {
  const all = useRuns(name).data?.items ?? [];
  const runs = all
    .filter((run) => run.job === job)
    .slice(0, BARS_MAX)
    .toReversed();
  if (runs.length === 0) return null;
  const tiles = runs.map(({ name: key, state, message, createdAt }) => {
    const tooltip = `${formatClock(new Date(createdAt), null)}: ${message ?? state}`;
    return { key, tone: getTone(state), tooltip };
  });
  return (
    <div className="run-bars">
      <Tiles label={`Last runs: ${runs.map(({ state }) => state).join(', ')}`} of={tiles} />
    </div>
  );
}

export function NextRun({ of, prefix = '' }: { readonly of: Job; readonly prefix?: string }) {
  const wait = useTicking((nowMs) => formatAge(Date.parse(of.nextRunAt ?? '') - nowMs));
  return of.state === 'scheduled' && of.nextRunAt ? (
    `${prefix}in ${wait}`
  ) : (
    <StateBadge of={of.state} />
  );
}

function RunOrigin({ of: { type, job, startedBy, node } }: { readonly of: Run }) {
  const where = node === null ? '' : `, on ${node}`;
  if (type === 'release') return `Release command${where}`;
  return (
    <>
      {job === null ? 'Command' : `Job ${job}`}
      {startedBy !== null && (
        <>
          , by <UserName name={startedBy} />
        </>
      )}
      {where}
    </>
  );
}

function formatRunTime({ startedAt, finishedAt }: Run) {
  return startedAt && finishedAt && formatAge(Date.parse(finishedAt) - Date.parse(startedAt));
}

export function Jobs(props: {
  readonly of: Schemas['Deployment'];
  readonly showsActions: boolean;
}) {
  const {
    of: { identifier: name, jobs },
    showsActions,
  } = props;
  const runs = useRuns(name);
  const runNow = ({ name: job }: Job) =>
    showsActions && (
      <div className="steps">
        <RowButton label={`Run now: ${job}`} dialog={{ kind: 'run', name, job }}>
          Run now
        </RowButton>
      </div>
    );
  const cronJobColumns: readonly Column<Job>[] = [
    { title: 'Job', widthRem: 20, phone: 'name', cell: (it) => <b>{it.name}</b> },
    {
      title: 'Last runs',
      widthRem: 8,
      phone: 'state',
      cell: (it) => <RunBars name={name} job={it.name} />,
    },
    {
      title: 'Schedule',
      phone: 'line',
      cell: (it) => capitalize(describeSchedule(it.schedule).replace(/UTC$/, it.timeZone)),
    },
    { title: 'Next run', widthRem: 8, cell: (it) => <NextRun of={it} /> },
    { title: ACTIONS, widthRem: 7, cell: runNow },
  ];
  const runColumns: readonly Column<Run>[] = [
    {
      title: 'Name',
      widthRem: 20,
      phone: 'name',
      cell: (it) => (
        <PageLink to={`/deployments/${name}?tab=logs&run=${it.name}`}>{it.name}</PageLink>
      ),
    },
    { title: 'Result', widthRem: 8, phone: 'state', cell: (it) => <StateBadge of={it.state} /> },
    {
      title: 'Type',
      phone: 'line',
      cell: (it) => (
        <>
          <RunOrigin of={it} />{' '}
          <Text span c="dimmed">
            {it.message}
          </Text>
        </>
      ),
    },
    { title: 'Started', widthRem: 8, cell: (it) => <Ago at={it.createdAt} /> },
    { title: 'Duration', widthRem: 6, phone: 'hidden', cell: formatRunTime },
  ];
  const runCommand = <DialogButton dialog={{ kind: 'run', name }}>Run a command</DialogButton>;
  return (
    <Stack>
      <Section title="Scheduled jobs">
        <DataTable
          label="Scheduled jobs"
          items={jobs}
          columns={cronJobColumns}
          getKey={(it) => it.name}
          empty="No scheduled jobs. To run a command on a schedule, add “jobs” to the YAML."
        />
      </Section>
      <Section title="Runs" actions={showsActions && runCommand}>
        <Loaded result={runs}>
          {({ items }) => (
            <DataTable
              label="Runs"
              items={items}
              columns={runColumns}
              getKey={(it) => it.name}
              empty="No recent runs. Jobs, release commands and one-off commands appear here."
            />
          )}
        </Loaded>
      </Section>
    </Stack>
  );
}
