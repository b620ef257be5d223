import { bodyOf, type Schemas } from '@windlass/api-client';
import { describeSchedule, formatAge } from '@windlass/base';
import { ACTIONS, type Column, DataTable, PagedTable } from '../components/data-table.tsx';
import { Note, Section } from '../components/page.tsx';
import { Age, Ago, PageLink, Quiet, RunbookLink, State, Time } from '../components/text.tsx';
import { describeError } from '../data/errors.ts';
import { formatOperation, formatValue } from '../data/format.ts';
import { type PagedList, usePagedList, usePoll } from '../data/poll.ts';
import { DialogLink } from '../dialogs/openers.tsx';
import { useSession } from '../session/session.ts';
import { findUnresolvedFailures } from './unresolved-failures.ts';

type Operation = Schemas['DatabaseOperation'];

/** Few enough to keep the tabs in sight. */
const FIRST_OPERATIONS = 10;

export function useOperations(name: string): PagedList<Operation> {
  const { api } = useSession();
  return usePagedList(
    ['database', name, 'operations'],
    (query, signal) => {
      const params = { path: { id: name }, query };
      return bodyOf(api.GET('/api/v1/databases/{id}/operations', { params, signal }));
    },
    FIRST_OPERATIONS,
  );
}

function Progress({ of: it }: { readonly of: Operation }) {
  const { status, startedAt, endedAt, reason } = it;
  if (status === 'done' && startedAt !== null && endedAt !== null) {
    return `done in ${formatAge(Date.parse(endedAt) - Date.parse(startedAt))}`;
  }
  if (status !== 'running' || startedAt === null) {
    return (
      <>
        <State of={status} />
        {reason && `: ${reason}`}
      </>
    );
  }
  return (
    <>
      running for <Age at={startedAt} />
      {reason && `: ${reason}`}{' '}
      <Quiet>
        (deadline <Time at={it.deadline} />)
      </Quiet>
    </>
  );
}

function renderActions(
  { id, database: name, type, cancellable }: Operation,
  failures: readonly string[],
  canChange: boolean,
) {
  const hasFailed = failures.includes(id);
  if (!hasFailed && !(cancellable && canChange)) return null;
  const [action, text] = hasFailed
    ? (['retry', 'Retry…'] as const)
    : (['cancel', 'Cancel…'] as const);
  return (
    <div className="steps">
      {hasFailed && <RunbookLink path="/runbooks/operation-failed">runbook</RunbookLink>}
      {canChange && (
        <DialogLink label={`${text} ${type}`} dialog={{ kind: 'operation', name, action, id }}>
          {text}
        </DialogLink>
      )}
    </div>
  );
}

export function Operations(props: {
  readonly list: PagedList<Operation>;
  readonly canChange: boolean;
}) {
  const { list, canChange } = props;
  // Without the newest operations, it isn't known what has been retried.
  const failures = list.showEarlier ? [] : findUnresolvedFailures(list.data ?? []);
  const columns: readonly Column<Operation>[] = [
    {
      title: 'Operation',
      widthRem: 14,
      phone: 'name',
      cell: (it) => (
        <>
          {formatOperation(it)}{' '}
          <Quiet>{it.origin === 'drift' ? '(drift)' : `by ${it.createdBy}`}</Quiet>
        </>
      ),
    },
    { title: 'Requested', widthRem: 9, phone: 'state', cell: (it) => <Ago at={it.createdAt} /> },
    { title: 'Status', cell: (it) => <Progress of={it} /> },
    { title: ACTIONS, widthRem: 10, cell: (it) => renderActions(it, failures, canChange) },
  ];
  const table = { headless: true, columns, getKey: (it: Operation) => it.id };
  const open = (title: string, status: Operation['status']) => {
    const items = list.data?.filter((it) => it.status === status).toReversed() ?? [];
    return (
      items.length > 0 && (
        <Section title={title}>
          <DataTable {...table} label={title} items={items} />
        </Section>
      )
    );
  };
  const finished = { ...list, data: list.data?.filter((it) => it.endedAt !== null) };
  return (
    <>
      {open('Running', 'running')}
      {open('Queued', 'queued')}
      <Section title="History">
        <PagedTable
          {...table}
          label="History"
          list={finished}
          empty="No completed operations yet."
        />
      </Section>
    </>
  );
}

export function Drift({ name }: { readonly name: string }) {
  const { api } = useSession();
  const { data, error } = usePoll(['database', name, 'drift'], (signal) =>
    bodyOf(api.GET('/api/v1/databases/{id}/drift', { params: { path: { id: name } }, signal })),
  );
  if (data === undefined ? error === null : data.items.length === 0) return null;
  return (
    <Section title="Drift">
      {data === undefined && error && <Note>Unknown. {describeError(error)}</Note>}
      {data?.items.map(({ field, wanted, found, reason }) => (
        <div key={field} className="line prose">
          {`${field} ${formatValue(wanted)} -> ${formatValue(found)}`} <Quiet>({reason})</Quiet>
        </div>
      ))}
    </Section>
  );
}

function formatSchedule(schedule: string): string {
  const words = describeSchedule(schedule);
  return words === schedule ? `, schedule ${schedule} (UTC)` : `, scheduled ${words}`;
}

export function BackupSummary(props: {
  readonly of: Schemas['Database'];
  readonly canChange: boolean;
}) {
  const { name, spec, lastBackupAt } = props.of;
  return (
    <Section title="Backups">
      <div className="line prose">
        {lastBackupAt === null ? 'No successful backup' : 'Last successful backup: '}
        <Ago at={lastBackupAt} />
        {spec.backupSchedule === null ? ', no schedule' : formatSchedule(spec.backupSchedule)}
        <div className="steps">
          {props.canChange && (
            <DialogLink dialog={{ kind: 'database', name, action: 'backup' }}>
              Back up now…
            </DialogLink>
          )}
          <PageLink to={`/databases/${name}?tab=backups`}>How to restore</PageLink>
        </div>
      </div>
    </Section>
  );
}
