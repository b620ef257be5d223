import { Text } from '@mantine/core';
import { bodyOf, type Schemas } from '@windlass/api-client';
import { useMemo } from 'react';
import { type Column, PagedTable } from '../components/data-table.tsx';
import { Filters, SelectFilter, TextFilter } from '../components/filters.tsx';
import { Page, Section } from '../components/page.tsx';
import { StateBadge } from '../components/state.tsx';
import { Address, PageLink, Time } from '../components/text.tsx';
import { getNowMs } from '../data/now.ts';
import { usePagedList } from '../data/poll.ts';
import { useScope } from '../data/scope.ts';
import { useFilters } from '../data/url-params.ts';
import { useSession } from '../session/session.ts';

const HOUR_MS = 3_600_000;
const periods = {
  '': 'Any time',
  '1h': 'Last hour',
  '24h': 'Last 24 hours',
  '168h': 'Last 7 days',
};

/** Null if it has no page. The target of a rejection can be any text. */
function getTargetPath({ action, target, outcome }: Schemas['AuditEntry']): string | null {
  if (outcome !== 'accepted' || !/^(?:deployment|request|run|database)\./.test(action)) return null;
  const list = action.startsWith('database.') ? 'databases' : 'deployments';
  return `/${list}/${encodeURIComponent(target)}`;
}

/** Below a value, because more columns would leave no room for the target at 1,200 px. */
const detail = { c: 'dimmed', fz: 13, visibleFrom: 'md' };

const columns: readonly Column<Schemas['AuditEntry']>[] = [
  {
    title: `Time (${Intl.DateTimeFormat().resolvedOptions().timeZone})`,
    widthRem: 11.5,
    cell: (it) => (
      <Text span c="dimmed">
        <Time at={it.at} seconds dated />
      </Text>
    ),
  },
  {
    title: 'Target',
    phone: 'name',
    cell: (it) => (
      <>
        <b>
          <PageLink to={getTargetPath(it)}>
            <Address text={it.target} />
          </PageLink>
        </b>
        <Text c="dimmed" fz={13}>
          {it.detail}
        </Text>
      </>
    ),
  },
  {
    title: 'Action',
    widthRem: 12,
    phone: 'line',
    cell: ({ action, revision }) => (
      <>
        <code>
          <Address text={action} />
        </code>
        {revision !== null && <Text {...detail}>Revision {revision}</Text>}
      </>
    ),
  },
  {
    title: 'User',
    widthRem: 12,
    cell: ({ userId, remoteAddress }) => (
      <>
        {userId && <Address text={userId} />}
        {remoteAddress && <Text {...detail}>from {remoteAddress}</Text>}
      </>
    ),
  },
  {
    title: 'Outcome',
    widthRem: 10,
    phone: 'state',
    cell: ({ outcome }) => (
      <StateBadge
        of={outcome}
        tone={outcome === 'accepted' || outcome === 'proven' ? 'quiet' : 'warning'}
      />
    ),
  },
];

export default function AuditPage() {
  const { api } = useSession();
  const [scope] = useScope();
  const filters = { ...useFilters('user', 'target', 'last'), ...scope };
  const { last = '', ...rest } = filters;
  // A cursor only works with the filters of its first page, so `since` must stay fixed.
  const since = useMemo(() => new Date(getNowMs() - Number.parseInt(last, 10) * HOUR_MS), [last]);
  const list = usePagedList(['audit', filters, since], (position, signal) => {
    const period = Number.isNaN(since.getTime()) ? {} : { since: since.toISOString() };
    const query = { ...rest, ...period, ...position };
    return bodyOf(api.GET('/api/v1/audit', { params: { query }, signal }));
  });
  return (
    <Page title="Audit log">
      <Section>
        <Filters>
          <SelectFilter name="last" label="Time" options={periods} />
          <TextFilter name="user" label="User" />
          <TextFilter name="target" label="Target" />
        </Filters>
        <PagedTable
          fills="card"
          label="Audit log"
          list={list}
          columns={columns}
          getKey={(it) => it.id}
          empty={
            Object.keys(filters).length > 0
              ? 'No entries match these filters.'
              : 'No entries yet. Every change is recorded here.'
          }
        />
      </Section>
    </Page>
  );
}
