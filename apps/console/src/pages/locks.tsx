/** The locks with their waiters, and the nodes with their replication progress. */
import { bodyOf, type Schemas } from '@windlass/api-client';
import { formatNumber } from '@windlass/base';
import { ACTIONS, type Column, DataTable, PagedTable } from '../components/data-table.tsx';
import { Problems } from '../components/diagnosis.tsx';
import { CheckFilter, Filters, SelectFilter, TextFilter } from '../components/filters.tsx';
import { Loaded, Note, Page, Section } from '../components/page.tsx';
import { Bar, State } from '../components/text.tsx';
import { usePagedList, usePoll } from '../data/poll.ts';
import { useFilters } from '../data/url-params.ts';
import { DialogLink } from '../dialogs/openers.tsx';
import { useSession } from '../session/session.ts';
import { getLogShare } from './log-share.ts';

type Lock = Schemas['Lock'];
type Cluster = Schemas['LockCluster'];

/** More would not fit on a line. */
const WAITERS_SHOWN_MAX = 3;

export default function LocksPage() {
  const { me } = useSession();
  return (
    <Page title="Locks">
      {me.jobs.includes('locks') ? (
        <Locks />
      ) : (
        <Note>
          The lock manager is not connected. Set LOCKS_ADDRESS on the API to see locks here.
        </Note>
      )}
    </Page>
  );
}

function Locks() {
  const { api } = useSession();
  // Each scope has its own tokens, so the two are never in one list.
  const scope = useFilters('scope').scope === 'GLOBAL' ? 'GLOBAL' : 'REGIONAL';
  const result = usePoll(['locks', 'cluster', scope], (signal) =>
    bodyOf(api.GET('/api/v1/locks/cluster', { params: { query: { scope } }, signal })),
  );
  return (
    <>
      <Filters>
        <SelectFilter name="scope" label="Scope" options={{ '': 'REGIONAL', GLOBAL: 'GLOBAL' }} />
        <TextFilter name="prefix" label="Prefix" />
        <CheckFilter name="waited" label="Only with waiters" />
      </Filters>
      <Loaded result={result}>
        {(cluster) =>
          cluster.state === 'off' ? (
            <Note>{cluster.summary}</Note>
          ) : (
            <>
              <Problems of={cluster.problems} here="locks" />
              {/* Before the locks, because their list can have any length. */}
              <Nodes of={cluster} />
              <Section title="Held">
                {cluster.state === 'working' ? (
                  <HeldLocks scope={scope} />
                ) : (
                  <Note>Locks will appear here when the lock manager recovers.</Note>
                )}
              </Section>
            </>
          )
        }
      </Loaded>
    </>
  );
}

function formatQueue({ waiters, waiterCount }: Lock): string {
  const names = waiters.slice(0, WAITERS_SHOWN_MAX).map((it) => it.clientName || '(unnamed)');
  const more = waiterCount - names.length;
  return [...names, ...(more > 0 ? [`${formatNumber(more)} more`] : [])]
    .map((name) => `<-\u00a0${name}`)
    .join(' ');
}

function HeldLocks({ scope }: Pick<Cluster, 'scope'>) {
  const { api, me } = useSession();
  const filters = useFilters('prefix', 'waited');
  const list = usePagedList(['locks', scope, filters], (position, signal) => {
    const query = { ...filters, scope, waited: filters.waited === 'true', ...position };
    return bodyOf(api.GET('/api/v1/locks', { params: { query }, signal }));
  });
  const release = (lock: Lock) =>
    me.role === 'admin' &&
    lock.holders.length > 0 && (
      <div className="steps">
        <DialogLink label={`Force-release… ${lock.key}`} dialog={{ kind: 'lock', scope, lock }}>
          Force-release…
        </DialogLink>
      </div>
    );
  const columns: readonly Column<Lock>[] = [
    { title: 'Key', widthRem: 14, phone: 'name', cell: (it) => <code>{it.key}</code> },
    { title: 'Holder', widthRem: 22, cell: (it) => it.summary },
    { title: 'Waiting', phone: 'line', cell: formatQueue },
    { title: ACTIONS, widthRem: 9, phone: 'state', cell: release },
  ];
  const empty =
    Object.keys(filters).length > 0 ? 'No locks match these filters.' : 'No locks are held.';
  return (
    <PagedTable
      headless
      label="Locks"
      list={list}
      columns={columns}
      getKey={(it) => it.key}
      empty={empty}
    />
  );
}

function Nodes({ of: { scope, summary, nodes, regions } }: { readonly of: Cluster }) {
  type Member = Schemas['LockNode'] | Schemas['LockRegion'];
  const name: Column<Member> = {
    title: 'Name',
    widthRem: 14,
    phone: 'name',
    cell: (it) => it.name,
  };
  const state: Column<Member> = {
    title: 'State',
    phone: 'state',
    cell: (it) => <State of={it.state}>{it.summary}</State>,
  };
  const log: Column<Schemas['LockNode']> = {
    title: 'Log',
    widthRem: 22,
    cell: (it) => <Bar share={getLogShare(it, nodes)} />,
  };
  const headline = <div className="line prose">{summary}</div>;
  return (
    <>
      {scope === 'GLOBAL' && (
        <Section title="Regions">
          {headline}
          <DataTable
            headless
            label="Regions"
            items={regions}
            columns={[name, state]}
            getKey={(it) => it.name}
          />
        </Section>
      )}
      <Section title="Nodes">
        {scope === 'REGIONAL' && headline}
        <DataTable
          headless
          label="Nodes"
          items={nodes}
          columns={[name, log, state]}
          getKey={(it) => it.name}
        />
      </Section>
    </>
  );
}
