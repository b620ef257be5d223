/** The secrets of one namespace at a time: the API reads each of them from the cluster. */
import { Group, NativeSelect, Text } from '@mantine/core';
import { bodyOf, type Schemas } from '@windlass/api-client';
import { shortName } from '@windlass/team-model';
import { ACTIONS, type Column, PagedTable } from '../components/data-table.tsx';
import { Empty, Page, Section } from '../components/page.tsx';
import { Chip } from '../components/state.tsx';
import { Ago, Author, PageLink, Quiet } from '../components/text.tsx';
import { describeError, hasStatus } from '../data/errors.ts';
import { listNamespacesOutsidePools } from '../data/permissions.ts';
import { usePagedList } from '../data/poll.ts';
import { useScope } from '../data/scope.ts';
import { useParameter } from '../data/url-params.ts';
import { DialogButton, DialogLink, RowButton } from '../dialogs/openers.tsx';
import { useSession } from '../session/session.ts';

type Secret = Schemas['Secret'];

/** A whole .env file would make its row as high as the page. The dialog lists all keys. */
const KEYS_SHOWN_MAX = 6;

const columns: readonly Column<Secret>[] = [
  { title: 'Name', widthRem: 12, phone: 'name', cell: ({ name }) => <Text fw={600}>{name}</Text> },
  {
    title: 'Keys',
    phone: 'line',
    cell: ({ keys }) => (
      <Group gap="xs">
        {keys.slice(0, KEYS_SHOWN_MAX).map((key) => (
          <Chip key={key}>{key}</Chip>
        ))}
        {keys.length > KEYS_SHOWN_MAX && <Quiet>and {keys.length - KEYS_SHOWN_MAX} more</Quiet>}
      </Group>
    ),
  },
  {
    title: 'Used by',
    widthRem: 14,
    phone: 'line',
    cell: ({ usedBy }) => (
      <Group gap="0 0.75rem">
        {usedBy.length === 0 && <Quiet>Not in use</Quiet>}
        {usedBy.map((each) => (
          <PageLink key={each} to={`/deployments/${each}`}>
            {shortName(each)}
          </PageLink>
        ))}
      </Group>
    ),
  },
  {
    title: 'Changed',
    widthRem: 12,
    cell: ({ changedAt, changedBy }) => (
      <Quiet>
        {changedBy ? <Author name={changedBy} at={changedAt} /> : <Ago at={changedAt} />}
      </Quiet>
    ),
  },
];

const actions: Column<Secret> = {
  title: ACTIONS,
  widthRem: 13,
  phone: 'state',
  cell: ({ namespace, name: secret }) => (
    <Group justify="end" wrap="nowrap">
      <DialogLink
        label={`Edit ${secret}`}
        dialog={{ kind: 'secret', action: 'set', namespace, secret }}
      >
        Edit
      </DialogLink>
      <RowButton
        label={`Delete ${secret}`}
        dialog={{ kind: 'secret', action: 'delete', namespace, secret }}
      >
        Delete
      </RowButton>
    </Group>
  ),
};

export default function SecretsPage() {
  const { me } = useSession();
  const [scope] = useScope();
  const [linked, setLinked] = useParameter('namespace');
  const own = me.namespaces.filter(({ team }) => team !== null);
  const inScope = scope.namespace
    ? [scope.namespace]
    : listNamespacesOutsidePools(me)
        .filter(({ team }) => team !== null && team === (scope.team ?? team))
        .map(({ name }) => name);
  const namespace = linked || inScope[0];
  const showsActions = own.some(({ name }) => name === namespace);
  // Viewers can also read the keys of other teams.
  const mayRead = showsActions || me.role === 'viewer';
  return (
    <Page
      title="Secrets"
      namespace={namespace}
      state={
        namespace && (
          <NativeSelect
            aria-label="Namespace of the secrets"
            data={[...new Set([...inScope, namespace])]}
            value={namespace}
            onChange={({ target }) => setLinked(target.value)}
          />
        )
      }
      actions={
        namespace &&
        showsActions && (
          <DialogButton
            variant="filled"
            dialog={{ kind: 'secret', action: 'set', namespace, secret: null }}
          >
            New secret
          </DialogButton>
        )
      }
    >
      <Section>
        {namespace && mayRead ? (
          <Secrets key={namespace} namespace={namespace} showsActions={showsActions} />
        ) : (
          <Empty title="Secrets are kept in the namespaces of teams">
            <Text c="dimmed">
              {own.length > 0 || me.role === 'viewer' ? (
                "Choose a team's namespace in the filter at the top."
              ) : (
                <>
                  You don't have one yet. An admin can add you under <Chip>teams</Chip> in the
                  values of the platform chart.
                </>
              )}
            </Text>
          </Empty>
        )}
      </Section>
    </Page>
  );
}

function Secrets({
  namespace,
  showsActions,
}: {
  readonly namespace: string;
  readonly showsActions: boolean;
}) {
  const { api } = useSession();
  const list = usePagedList(['secrets', namespace], (query, signal) =>
    bodyOf(
      api.GET('/api/v1/secrets/{namespace}', { params: { path: { namespace }, query }, signal }),
    ),
  );
  if (hasStatus(list.error, 409)) {
    return (
      <Empty title={`Windlass can't read the secrets in ${namespace}`}>
        <Text>
          Ask an admin to set <Chip>rbac.secrets: true</Chip> in the charts.
        </Text>
        <Text c="dimmed">{describeError(list.error)}</Text>
      </Empty>
    );
  }
  if (list.data?.length === 0 && !list.showEarlier && !list.showMore) {
    return (
      <Empty title={`No secrets in ${namespace} yet`}>
        <Text c="dimmed">
          Keep API keys and passwords in a secret, and refer to it in a deployment's variables. Its
          values are never shown again.
        </Text>
      </Empty>
    );
  }
  return (
    <PagedTable
      fills="card"
      label="Secrets"
      list={list}
      columns={showsActions ? [...columns, actions] : columns}
      getKey={({ name }) => name}
    />
  );
}
