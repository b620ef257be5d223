/** The nodes of the lock manager, then the locks with waiters, then the other held locks. */
import { Badge, Group, SegmentedControl, Stack, Text } from '@mantine/core';
import { bodyOf, type Schemas } from '@windlass/api-client';
import { formatNumber } from '@windlass/base';
import { ACTIONS, type Column, PagedTable } from '../components/data-table.tsx';
import { IssueBanner } from '../components/diagnosis.tsx';
import { TextFilter } from '../components/filters.tsx';
import { Empty, Loaded, Outdated, Page, Section } from '../components/page.tsx';
import { Chip } from '../components/state.tsx';
import { UserName } from '../components/text.tsx';
import { describeError, hasStatus } from '../data/errors.ts';
import { capitalize } from '../data/format.ts';
import { getNowMs } from '../data/now.ts';
import {
  findLockNamespace,
  findRole,
  seesEverything,
  seesLockRelease,
} from '../data/permissions.ts';
import { usePagedList, usePoll } from '../data/poll.ts';
import { useScope } from '../data/scope.ts';
import { useParameter } from '../data/url-params.ts';
import { DialogButton } from '../dialogs/openers.tsx';
import { useSession } from '../session/session.ts';
import { Nodes } from './lock-nodes.tsx';

type Lock = Schemas['Lock'];
type ListProps = Pick<Schemas['LockCluster'], 'scope' | 'enforcesTenants'>;

/** More would not fit on a line. */
const WAITERS_SHOWN_MAX = 2;
/** Elections always have waiters. They must not push the other locks off the screen. */
const WAITED_FIRST_ROWS = 10;
/** A longer hold stands out, if others are waiting. */
const LONG_HOLD_MS = 3_600_000;
const isLongAgo = (at: string | null) => getNowMs() - Date.parse(at ?? '') > LONG_HOLD_MS;

export default function LocksPage() {
  const { me } = useSession();
  // Each scope has its own tokens, so the two are never in one list.
  const [chosen, choose] = useParameter('scope');
  const scope = chosen === 'GLOBAL' ? 'GLOBAL' : 'REGIONAL';
  const isConnected = me.jobs.includes('locks');
  const scopes = (
    <SegmentedControl
      aria-label="Scope"
      value={scope}
      data={['REGIONAL', 'GLOBAL'].map((value) => ({
        value,
        label: capitalize(value.toLowerCase()),
      }))}
      onChange={(value) => choose(value === 'GLOBAL' ? value : '')}
    />
  );
  return (
    <Page title="Locks" actions={isConnected && scopes}>
      <Stack>
        {!isConnected && (
          <Section>
            <Empty title="The lock manager is not connected">
              <div>
                To see its nodes and locks here, set <Chip>LOCKS_ADDRESS</Chip> on the API to the
                address of the lock manager.
              </div>
            </Empty>
          </Section>
        )}
        {isConnected &&
          // Members can't read the nodes, and only get any locks if tenants are enforced.
          (seesEverything(me) ? (
            <Cluster scope={scope} />
          ) : (
            <Locks scope={scope} enforcesTenants />
          ))}
      </Stack>
    </Page>
  );
}

function Cluster({ scope }: Pick<ListProps, 'scope'>) {
  const { api } = useSession();
  const result = usePoll(['locks', 'cluster', scope], (signal) =>
    bodyOf(api.GET('/api/v1/locks/cluster', { params: { query: { scope } }, signal })),
  );
  const { error } = result;
  return (
    <Loaded result={result} fills="page">
      {(cluster) =>
        cluster.state === 'off' ? (
          <NoLocks>{cluster.summary}</NoLocks>
        ) : (
          <>
            {error && <Outdated>{describeError(error)}</Outdated>}
            {/* An old issue would say that locks are still available. */}
            {!error &&
              cluster.problems.map((it) => (
                <IssueBanner
                  key={it.name}
                  diagnosis={{ ...it, title: `${it.name}: ${it.title}` }}
                  here="locks"
                />
              ))}
            <Nodes of={cluster} isOutdated={error !== null} />
            {cluster.state === 'working' ? (
              <Locks {...cluster} />
            ) : (
              <NoLocks>The locks will appear here when the lock manager recovers.</NoLocks>
            )}
          </>
        )
      }
    </Loaded>
  );
}

function NoLocks({ children }: { readonly children: string }) {
  return (
    <Section>
      <Empty title="No locks to show">{children}</Empty>
    </Section>
  );
}

function useLocks(query: Pick<ListProps, 'scope'> & { prefix: string; waited: boolean }) {
  const { api } = useSession();
  return usePagedList(
    ['locks', query],
    (position, signal) =>
      bodyOf(api.GET('/api/v1/locks', { params: { query: { ...query, ...position } }, signal })),
    query.waited ? WAITED_FIRST_ROWS : undefined,
  );
}

function Locks({ scope, enforcesTenants }: ListProps) {
  const { me } = useSession();
  const [{ namespace }] = useScope();
  const [typed] = useParameter('prefix');
  // The API denies members the prefix of a shared namespace.
  const mayFilter = seesEverything(me) || findRole(me, namespace) !== undefined;
  const prefix = typed || (enforcesTenants && namespace && mayFilter ? `${namespace}/` : '');
  const waited = useLocks({ scope, prefix, waited: true });
  const held = useLocks({ scope, prefix, waited: false });
  // There are no GLOBAL locks.
  if (hasStatus(held.error, 409)) return <NoLocks>{describeError(held.error)}</NoLocks>;
  const release: Column<Lock> = {
    title: ACTIONS,
    widthRem: 8,
    phone: 'state',
    cell: (lock) =>
      seesLockRelease(me, lock.key, enforcesTenants) &&
      lock.holders.length > 0 && (
        <Group justify="end" my={{ md: -5 }}>
          <DialogButton
            size="xs"
            label={`Force release ${lock.key}`}
            dialog={{ kind: 'lock', scope, lock }}
            namespace={findLockNamespace(me, lock.key)}
          >
            Force release
          </DialogButton>
        </Group>
      ),
  };
  const table = { columns: [...columns, release], getKey: ({ key }: Lock) => key };
  const listed = new Set(waited.data?.map(table.getKey));
  const matching = prefix && ` whose key starts with ${prefix}`;
  return (
    <>
      <Section title="Locks with waiters" actions={<TextFilter name="prefix" label="Key prefix" />}>
        <PagedTable
          {...table}
          label="Locks with waiters"
          list={waited}
          empty={`No client is waiting for a lock${matching}.`}
        />
      </Section>
      <Section title="Other held locks">
        <PagedTable
          {...table}
          label="Other held locks"
          list={{ ...held, data: held.data?.filter(({ key }) => !listed.has(key)) }}
          empty={`No client holds ${listed.size > 0 ? 'another' : 'a'} lock${matching}.`}
        />
      </Section>
    </>
  );
}

const columns: readonly Column<Lock>[] = [
  { title: 'Key', widthRem: 14, phone: 'name', cell: (it) => <Chip>{it.key}</Chip> },
  { title: 'Holder', widthRem: 17, phone: 'line', cell: (it) => <Holder of={it} /> },
  {
    title: 'Held for',
    widthRem: 9,
    // Of the oldest holder.
    cell: ({ holders: [oldest], waiterCount }) =>
      oldest?.heldFor && (
        <>
          <Text span hiddenFrom="md" c="dimmed">
            Held for{' '}
          </Text>
          {waiterCount > 0 && isLongAgo(oldest.since) ? <b>{oldest.heldFor}</b> : oldest.heldFor}
        </>
      ),
  },
  { title: 'Queue', phone: 'line', cell: (it) => it.waiterCount > 0 && <Queue of={it} /> },
];

function Holder({ of: { mode, summary, holders } }: { readonly of: Lock }) {
  const [first] = holders;
  const identities = [...new Set(holders.flatMap(({ identity }) => identity ?? []))];
  return (
    <div title={holders.map((it) => it.summary).join('\n')}>
      {mode === 'exclusive' && first ? first.clientName || 'Unnamed client' : capitalize(summary)}
      <Text c="dimmed" fz={13}>
        {identities[0] && <UserName name={identities[0]} />}
        {identities.length > 1 && ` and ${identities.length - 1} more`}
      </Text>
    </div>
  );
}

function Queue({ of: { waiters, waiterCount } }: { readonly of: Lock }) {
  const chips = waiters.slice(0, WAITERS_SHOWN_MAX).map(({ clientName, identity }, index) => ({
    text: `${index + 1} · ${clientName || 'unnamed client'}`,
    identity,
  }));
  return (
    <Group gap="xs">
      <Text span fw={600} mr="xs">
        {formatNumber(waiterCount)} waiting
      </Text>
      {chips.map(({ text, identity }) => (
        <Badge
          key={text}
          title={identity ? `${text} (${identity})` : text}
          c="dimmed"
          bg="var(--quiet-tint)"
          tt="none"
          fz="xs"
          fw={600}
          lts={0}
          px={8}
          maw="12rem"
        >
          {text}
        </Badge>
      ))}
    </Group>
  );
}
