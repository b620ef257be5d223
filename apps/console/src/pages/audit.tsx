import { bodyOf, type Schemas } from '@windlass/api-client';
import { useMemo } from 'react';
import { type Column, PagedTable } from '../components/data-table.tsx';
import { Filters, SelectFilter, TextFilter } from '../components/filters.tsx';
import { Page } from '../components/page.tsx';
import { Quiet, State, Time } from '../components/text.tsx';
import { getNowMs } from '../data/now.ts';
import { usePagedList } from '../data/poll.ts';
import { useFilters } from '../data/url-params.ts';
import { useSession } from '../session/session.ts';

const HOUR_MS = 3_600_000;
const periods = { '': 'any', '1h': 'last hour', '24h': 'last 24 hours', '168h': 'last 7 days' };

const columns: readonly Column<Schemas['AuditEntry']>[] = [
  { title: 'Time', widthRem: 12, phone: 'state', cell: (it) => <Time at={it.at} seconds dated /> },
  { title: 'User', widthRem: 12, cell: (it) => it.userId },
  { title: 'Action', widthRem: 14, cell: (it) => it.action },
  {
    title: 'Target',
    phone: 'name',
    cell: ({ target, detail }) => (detail ? `${target}, ${detail}` : target),
  },
  { title: 'Revision', widthRem: 5, phone: 'hidden', cell: (it) => it.revision },
  {
    title: 'Outcome',
    widthRem: 10,
    cell: ({ outcome }) =>
      outcome === 'accepted' ? <Quiet>{outcome}</Quiet> : <State of="warning">{outcome}</State>,
  },
  { title: 'IP', widthRem: 8, phone: 'hidden', cell: (it) => <code>{it.remoteAddress}</code> },
];

export default function AuditPage() {
  const { api } = useSession();
  const filters = useFilters('user', 'target', 'last');
  const { last = '', ...rest } = filters;
  // A cursor only works with the filters of its first page, so `since` must stay fixed.
  const since = useMemo(() => new Date(getNowMs() - Number.parseInt(last, 10) * HOUR_MS), [last]);
  const list = usePagedList(['audit', filters, since], (position, signal) => {
    const period = Number.isNaN(since.getTime()) ? {} : { since: since.toISOString() };
    const query = { ...rest, ...period, ...position };
    return bodyOf(api.GET('/api/v1/audit', { params: { query }, signal }));
  });
  return (
    <Page title="Audit">
      <Filters>
        <SelectFilter name="last" label="Time" options={periods} />
        <TextFilter name="user" label="User" />
        <TextFilter name="target" label="Target (exact name)" />
      </Filters>
      <PagedTable
        label="Audit"
        list={list}
        columns={columns}
        getKey={(it) => it.id}
        empty={
          Object.keys(filters).length > 0
            ? 'No entries match these filters.'
            : 'No entries yet. Every change is recorded here.'
        }
      />
    </Page>
  );
}
