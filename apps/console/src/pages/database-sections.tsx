import { Group, Text } from '@mantine/core';
import { ApiProblem, bodyOf, type Schemas } from '@windlass/api-client';
import { formatAge, formatCount } from '@windlass/base';
import { describeSchedule } from '@windlass/kube-model';
import { databaseOperationRoles, shortName } from '@windlass/team-model';
import { ACTIONS, type Column, PagedTable } from '../components/data-table.tsx';
import { Facts, Loaded, Note, Section } from '../components/page.tsx';
import { StateBadge, Tiles, ValueChange } from '../components/state.tsx';
import { StepCommands } from '../components/step-commands.tsx';
import { Age, Ago, Author, RunbookLink, Time, UserName } from '../components/text.tsx';
import { describeError } from '../data/errors.ts';
import { capitalize, formatEngine, formatOperation, formatValue } from '../data/format.ts';
import { getPodState } from '../data/pods.ts';
import { usePagedList, usePoll } from '../data/poll.ts';
import { usePods } from '../details/cluster.tsx';
import type { CardProps } from '../details/database.tsx';
import { DialogLink } from '../dialogs/openers.tsx';
import { useSession } from '../session/session.ts';
import { findUnresolvedFailures } from './unresolved-failures.ts';

type Operation = Schemas['DatabaseOperation'];

const FIRST_OPERATIONS = 10;

export function Instances({ of: { name, spec } }: Pick<CardProps, 'of'>) {
  const result = usePods({ kind: 'database', name });
  // Operators also run Jobs with the labels of the database.
  const pods = result.data?.items.filter(({ phase }) => phase !== 'Succeeded');
  const ready = pods && `${pods.filter((it) => it.ready).length} of ${spec.replicas} ready`;
  const sorted = pods?.toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  return (
    <Section title="Instances" actions={<Text c="dimmed">{spec.halted ? 'Halted' : ready}</Text>}>
      <Loaded result={result}>
        {() => (
          <Group gap="0.75rem 2rem">
            {sorted?.length === 0 && <Note>No pods are running.</Note>}
            {sorted?.map((pod) => {
              const { tone, word } = getPodState(pod);
              const restarts = pod.restarts > 0 ? `, ${formatCount(pod.restarts, 'restart')}` : '';
              const text = capitalize(word) + restarts;
              const tooltip = [text, pod.reason, pod.message, pod.node].filter(Boolean).join(' · ');
              return (
                <Group key={pod.name} gap="sm" wrap="nowrap" miw={0}>
                  <Tiles label={tooltip} of={[{ key: pod.name, tone, tooltip }]} />
                  <div>
                    {pod.name} {pod.isPrimary && <StateBadge of="primary" tone="progress" />}
                    <Text c="dimmed" fz={13}>
                      {pod.node === null ? text : `${text}, on ${pod.node}`}
                    </Text>
                  </div>
                </Group>
              );
            })}
          </Group>
        )}
      </Loaded>
    </Section>
  );
}

function Progress({ of: { status, startedAt, endedAt, deadline, reason } }: { of: Operation }) {
  const tookMs = Date.parse(endedAt ?? '') - Date.parse(startedAt ?? '');
  return (
    <Text c="dimmed" fz={13}>
      {status === 'running' && startedAt && (
        <>
          Running for <Age at={startedAt} />. Times out at <Time at={deadline} />.{' '}
        </>
      )}
      {status === 'done' && tookMs >= 0 && `Took ${formatAge(tookMs)}. `}
      {reason}
    </Text>
  );
}

function renderActions(it: Operation, hasFailed: boolean, showsActions: boolean) {
  if (!hasFailed && !(it.cancellable && showsActions)) return null;
  const action = it.cancellable ? 'cancel' : 'retry';
  const dialog = { kind: 'operation', name: it.database, action, id: it.id } as const;
  const requiredRole = action === 'retry' ? databaseOperationRoles[it.type] : undefined;
  return (
    <div className="steps">
      {showsActions && (it.canRetry || it.cancellable) && (
        <DialogLink
          label={`${capitalize(action)} the ${it.type}`}
          dialog={dialog}
          requiredRole={requiredRole}
        >
          {capitalize(action)}
        </DialogLink>
      )}
      {hasFailed && <RunbookLink path="/runbooks/operation-failed">Runbook</RunbookLink>}
    </div>
  );
}

export function Operations({ of: { name }, showsActions }: CardProps) {
  const { api } = useSession();
  const list = usePagedList(
    ['database', name, 'operations'],
    (query, signal) => {
      const params = { path: { id: name }, query };
      return bodyOf(api.GET('/api/v1/databases/{id}/operations', { params, signal }));
    },
    FIRST_OPERATIONS,
  );
  // Without the newest operations, it isn't known what has been retried.
  const failures = list.showEarlier ? [] : findUnresolvedFailures(list.data ?? []);
  const columns: readonly Column<Operation>[] = [
    { title: 'Result', widthRem: 6.5, phone: 'state', cell: (it) => <StateBadge of={it.status} /> },
    {
      title: 'Operation',
      phone: 'name',
      cell: (it) => (
        <>
          {capitalize(formatOperation(it))}
          <Progress of={it} />
          <StepCommands steps={it.next} />
        </>
      ),
    },
    {
      title: 'Author',
      widthRem: 12,
      cell: (it) => (
        <Author name={it.origin === 'drift' ? 'Drift repair' : it.createdBy} at={it.createdAt} />
      ),
    },
    {
      title: ACTIONS,
      widthRem: 7.5,
      cell: (it) => renderActions(it, failures.includes(it.id), showsActions),
    },
  ];
  const table = { list, columns, getKey: (it: Operation) => it.id };
  return (
    <Section title="Operations">
      <PagedTable {...table} label="Operations" empty="No operations yet." />
    </Section>
  );
}

export function Drift({ name }: { readonly name: string }) {
  const { api } = useSession();
  const { data, error } = usePoll(['database', name, 'drift'], (signal) =>
    bodyOf(api.GET('/api/v1/databases/{id}/drift', { params: { path: { id: name } }, signal })),
  );
  if (data === undefined ? error === null : data.items.length === 0) return null;
  return (
    <Section
      title="Drift"
      actions={data && <StateBadge of="warning">Changed outside Windlass</StateBadge>}
    >
      {data === undefined && error && <Note>Unknown. {describeError(error)}</Note>}
      {data === undefined && error instanceof ApiProblem && <StepCommands steps={error.next} />}
      {data?.items.map(({ field, wanted, found, reason }) => (
        <div key={field} className="line">
          {capitalize(field)}{' '}
          <ValueChange before={formatValue(wanted)} after={formatValue(found)} />
          <Text c="dimmed" fz={13}>
            {capitalize(reason)}
          </Text>
        </div>
      ))}
    </Section>
  );
}

export function Settings({ of: it }: Pick<CardProps, 'of'>) {
  const { cpu, memory, storage, backupSchedule: schedule, restoredFrom } = it.spec;
  const words = schedule && describeSchedule(schedule);
  return (
    <Section title="Details">
      <Facts
        of={{
          Engine: formatEngine(it),
          Operator: it.operator === 'kubedb' ? 'KubeDB' : 'CloudNativePG',
          Replication:
            it.spec.replicas > 1 && (it.spec.synchronous ? 'Synchronous' : 'Asynchronous'),
          Requests: [cpu && `${cpu} CPU`, memory && `${memory} memory`].filter(Boolean).join(', '),
          Storage: storage,
          Backups: words ? capitalize(words) + (words === schedule ? ' (UTC)' : '') : 'Off',
          'Last backup': it.lastBackupAt && <Ago at={it.lastBackupAt} />,
          Purpose: it.testOf !== null && 'Temporary copy for a restore test',
          'Restored from': restoredFrom?.database && shortName(restoredFrom.database),
          'Read-only login': it.spec.readOnlyLogin && 'On',
          Deletion: it.deletionProtection && 'Protected',
          [it.team === null ? 'Owner' : 'Team']: it.team ?? <UserName name={it.userId} />,
        }}
      />
    </Section>
  );
}
