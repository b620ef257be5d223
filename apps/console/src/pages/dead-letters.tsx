import { Text } from '@mantine/core';
import { bodyOf, type Schemas } from '@windlass/api-client';
import { formatCount } from '@windlass/base';
import { ACTIONS, type Column, PagedTable } from '../components/data-table.tsx';
import { Filters, SelectFilter, TextFilter } from '../components/filters.tsx';
import { Empty, Page, Section } from '../components/page.tsx';
import { StateBadge } from '../components/state.tsx';
import { Ago, PageLink } from '../components/text.tsx';
import { capitalize } from '../data/format.ts';
import { findMissingRole, seesActions } from '../data/permissions.ts';
import { usePagedList } from '../data/poll.ts';
import { useScope } from '../data/scope.ts';
import { useFilters } from '../data/url-params.ts';
import { DialogButton, DialogLink } from '../dialogs/openers.tsx';
import { useSession } from '../session/session.ts';

type Letter = Schemas['DeadLetter'];

const replayOptions = {
  '': 'Show all',
  true: 'Can be replayed',
  false: "Can't be replayed",
};

const columns: readonly Column<Letter>[] = [
  {
    title: 'Deployment',
    widthRem: 12,
    phone: 'name',
    cell: ({ identifier }) => (
      <Text fw={600}>
        <PageLink to={`/deployments/${identifier}`}>{identifier}</PageLink>
      </Text>
    ),
  },
  { title: 'Revision', widthRem: 5, phone: 'hidden', cell: (it) => it.revision },
  {
    title: 'Reason',
    phone: 'line',
    cell: (it) => (
      <>
        {it.reason}
        <Text c="dimmed" fz={13}>
          After {formatCount(it.attempts, 'attempt')}
        </Text>
      </>
    ),
  },
  { title: 'Failed', widthRem: 7, phone: 'state', cell: (it) => <Ago at={it.createdAt} /> },
  {
    title: 'Replay',
    widthRem: 11,
    phone: 'line',
    cell: (it) =>
      it.replayable ? (
        <StateBadge of="ready">Can be replayed</StateBadge>
      ) : (
        <Text c="dimmed">{capitalize(it.replayMessage)}</Text>
      ),
  },
  { title: ACTIONS, widthRem: 7, cell: (it) => <Actions of={it} /> },
];

function Actions({ of: letter }: { readonly of: Letter }) {
  const { me } = useSession();
  if (!seesActions(me, letter)) return null;
  const link = (action: 'replay' | 'drop', text: string) => (
    <DialogLink
      label={`${text} ${letter.identifier}`}
      dialog={{ kind: 'dead-letter', action, id: letter.id }}
      namespace={letter.namespace}
      requiredRole={action === 'replay' ? letter.replayRole : undefined}
    >
      {text}
    </DialogLink>
  );
  return (
    <div className="steps">
      {letter.replayable && link('replay', 'Replay')}
      {link('drop', 'Drop')}
    </div>
  );
}

export default function DeadLettersPage() {
  const { api, me } = useSession();
  const [scope] = useScope();
  const filters = { ...useFilters('replayable', 'reason'), ...scope };
  const list = usePagedList(['dead-letters', filters], (position, signal) => {
    const { replayable, ...rest } = filters;
    const query = {
      ...rest,
      ...position,
      ...(replayable ? { replayable: replayable === 'true' } : {}),
    };
    return bodyOf(api.GET('/api/v1/dead-letters', { params: { query }, signal }));
  });
  const shown = list.data ?? [];
  const mayReplay = (it: Letter) =>
    seesActions(me, it) && findMissingRole(me, it.namespace, it.replayRole) === null;
  // A list shows fewer rows than the API replays in one request.
  const letters = shown.filter((it) => it.replayable && mayReplay(it));
  const which =
    letters.length === shown.length
      ? `the ${letters.length}`
      : `${letters.length} of the ${shown.length}`;
  return (
    <Page
      title="Dead letters"
      actions={
        letters.length > 1 && (
          <DialogButton dialog={{ kind: 'dead-letters', letters }}>
            Replay {which} shown
          </DialogButton>
        )
      }
    >
      <Section>
        {list.data?.length === 0 && Object.keys(filters).length === 0 ? (
          <Empty title="No dead letters">
            <Text c="dimmed">A change appears here if it still fails after all retries.</Text>
          </Empty>
        ) : (
          <>
            <Filters>
              <SelectFilter name="replayable" label="Show" options={replayOptions} />
              <TextFilter name="reason" label="Reason" />
            </Filters>
            <PagedTable
              fills="card"
              label="Dead letters"
              list={list}
              columns={columns}
              getKey={(it) => it.id}
              empty="No dead letters match these filters."
            />
          </>
        )}
      </Section>
    </Page>
  );
}
