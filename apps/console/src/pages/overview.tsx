/** The start page: the problems, a summary of each system, and the recent changes. */
import { Title } from '@mantine/core';
import type { Schemas } from '@windlass/api-client';
import { formatNumber } from '@windlass/base';
import { type Column, DataTable } from '../components/data-table.tsx';
import { Problems } from '../components/diagnosis.tsx';
import { Loaded, Note, Page } from '../components/page.tsx';
import { PageLink, Quiet, Time } from '../components/text.tsx';
import { capitalize } from '../data/format.ts';
import { useOverview } from '../data/overview.ts';
import { getPagePath } from '../data/steps.ts';

type Overview = Schemas['Overview'];
type Part = Overview['parts'][number];

const partTones = {
  current: undefined,
  outdated: 'warning',
  unavailable: 'warning',
  'not-connected': 'quiet',
};

const partColumns: readonly Column<Part>[] = [
  {
    title: 'Job',
    widthRem: 8,
    phone: 'name',
    cell: ({ name, state }) => (
      <PageLink to={name === 'windlass' || state === 'not-connected' ? null : `/${name}`}>
        {capitalize(name)}
      </PageLink>
    ),
  },
  {
    title: 'State',
    cell: ({ summary, note, state }) => (
      <span data-tone={partTones[state]}>{note ? `${summary} (${note})` : summary}</span>
    ),
  },
];

const changeColumns: readonly Column<Overview['changes']['items'][number]>[] = [
  { title: 'Time', widthRem: 8, phone: 'state', cell: (it) => <Time at={it.at} /> },
  {
    title: 'Name',
    widthRem: 14,
    phone: 'name',
    cell: (it) => <PageLink to={getPagePath(it)}>{it.name}</PageLink>,
  },
  {
    title: 'Change',
    cell: (it) => (
      <>
        {it.summary} <Quiet>by {it.userId}</Quiet>
      </>
    ),
  },
];

export function OverviewPage() {
  const result = useOverview();
  return (
    <Page title="Overview" heading={result.data && capitalize(result.data.summary)}>
      <Loaded result={result}>
        {({ problems, problemCount, parts, changes }) => (
          <>
            <Problems of={problems} />
            {problemCount > problems.length && (
              <Note>… and {formatNumber(problemCount - problems.length)} more</Note>
            )}
            <Title order={2} className="heading">
              Status
            </Title>
            <DataTable
              headless
              label="Jobs"
              items={parts}
              columns={partColumns}
              getKey={(it) => it.name}
            />
            <Title order={2} className="heading">
              Changes in the last hour
            </Title>
            <DataTable
              headless
              label="Changes in the last hour"
              items={changes.items}
              columns={changeColumns}
              getKey={(it) => [it.kind, it.name, it.at, it.summary].join(' ')}
              empty={changes.note === null ? 'No recent changes.' : ''}
            />
            {changes.note && <Note>{changes.note}</Note>}
          </>
        )}
      </Loaded>
    </Page>
  );
}
