import { Group, TextInput } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { type ApiClient, bodyOf, type Schemas } from '@windlass/api-client';
import { formatNames } from '@windlass/base';
import { isSameValue, type SizeField } from '@windlass/database-model';
import { describeSchedule, nextRun } from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
import { useState } from 'react';
import { Loaded } from '../components/page.tsx';
import { StepCommands } from '../components/step-commands.tsx';
import { Ago, UserName } from '../components/text.tsx';
import { capitalize, formatOperation, formatValue } from '../data/format.ts';
import { getNowMs } from '../data/now.ts';
import { useOnce } from '../data/poll.ts';
import { useSession } from '../session/session.ts';
import { Changes, Confirm, type FieldChange, Warning } from './confirm.tsx';
import {
  type DatabaseView,
  findSynchronousProblem,
  predictSynchronous,
  sendIfUnchanged,
  sizeProblem,
  toCommand,
} from './database-view.ts';
import type { Accepted, DialogProps } from './dialog.ts';
import { readBodyAndEtag, type Seen, useSeen } from './seen.ts';
import { PreviewBox } from './spec-change.tsx';
import { SynchronousCheckbox } from './synchronous-checkbox.tsx';

type Field = SizeField | 'backupSchedule';

const labels: Readonly<Record<Field, string>> = {
  replicas: 'Replicas',
  cpu: 'CPU',
  memory: 'Memory',
  storage: 'Storage',
  backupSchedule: 'Schedule',
};
type Form = {
  readonly verb: string;
  readonly fields: readonly Field[];
  readonly note?: string;
};

const forms: Readonly<Record<DialogProps<'database'>['action'], Form>> = {
  restart: { verb: 'Restart', fields: [], note: 'All open connections will be closed.' },
  resume: { verb: 'Resume', fields: [], note: 'The pods will be started again.' },
  halt: { verb: 'Halt', fields: [], note: 'The pods will be stopped. The data is kept.' },
  'schedule-backups': { verb: 'Schedule backups', fields: ['backupSchedule'] },
  backup: { verb: 'Back up', fields: [], note: 'The database keeps running.' },
  scale: { verb: 'Scale', fields: ['replicas'] },
  resize: { verb: 'Resize', fields: ['cpu', 'memory'] },
  recreate: {
    verb: 'Recreate',
    fields: [],
    note: 'The Kubernetes resource will be recreated from the remaining data.',
  },
  grow: { verb: 'Grow', fields: ['storage'], note: 'Volumes cannot be shrunk later.' },
};

/** Delays validation: `2` is invalid for a volume, but may be the start of `20Gi`. */
export const TYPING_PAUSE_MS = 500;

/** A view with all the fields of the database. */
type DetailedView = DatabaseView & { readonly database: Schemas['DatabaseDetails'] };

export async function readView(
  api: ApiClient,
  name: string,
  signal: AbortSignal | null = null,
): Promise<DetailedView> {
  const path = { id: name };
  const { body, etag } = await readBodyAndEtag(
    api.GET('/api/v1/databases/{id}', { params: { path }, signal }),
  );
  const params = { path, query: { limit: 1 } };
  const { items } = await bodyOf(api.GET('/api/v1/databases/{id}/operations', { params, signal }));
  return { etag, database: body, planned: body.plannedSpec, newest: items[0] };
}

export function useSeenDatabase(name: string): Seen<DetailedView> {
  const { api } = useSession();
  return useSeen(['database', name], (signal) => readView(api, name, signal));
}

function findProblem(view: DatabaseView, field: Field, text: string): string | null {
  if (field !== 'backupSchedule') return sizeProblem(view, field, text);
  const run = nextRun(text, new Date(getNowMs()));
  return run.ok ? null : run.error;
}

function FieldInput(props: {
  readonly field: Field;
  readonly view: DatabaseView | undefined;
  readonly value: string;
  readonly problem: string | null;
  readonly onChange: (text: string) => void;
}) {
  const { field, view, value, problem, onChange } = props;
  const [settled] = useDebouncedValue(value, TYPING_PAUSE_MS);
  const now = view?.database.spec[field];
  const soon = view?.planned[field];
  return (
    <TextInput
      label={labels[field]}
      description={view && `Current: ${now ?? 'none'}${soon === now ? '' : `, pending: ${soon}`}`}
      error={settled === value && problem !== null && `${labels[field]} ${problem}.`}
      errorProps={{ role: 'alert' }}
      styles={{ wrapper: { maxWidth: '9rem' } }}
      value={value}
      onChange={({ target }) => onChange(target.value)}
    />
  );
}

export function toAccepted(text: string, { id }: { readonly id: string }): Accepted {
  return { text, follow: { kind: 'operation', id } };
}

/** After a 412, this shows the concurrent change. */
function NewestOperation({ of: { newest } }: { readonly of: DatabaseView }) {
  if (newest === undefined) return null;
  return (
    <div data-tone="quiet">
      Latest operation: {formatOperation(newest)} by <UserName name={newest.createdBy} />,{' '}
      <Ago at={newest.createdAt} /> ({newest.status}).
    </div>
  );
}

function toFieldChanges(spec: Readonly<Record<string, unknown>>, desired: object): FieldChange[] {
  return Object.entries(desired).map(([field, value]) => ({
    field,
    before: (spec[field] ?? null) === null ? null : formatValue(spec[field]),
    after: formatValue(value),
  }));
}

function ScheduleNote({ of: view, cron }: { readonly of: DatabaseView; readonly cron: string }) {
  const words = describeSchedule(cron);
  const restarts = view.database.operator === 'cloudnative-pg' && !view.planned.backupSchedule;
  return (
    <div>
      {words === cron ? 'The schedule is in cron format, in UTC.' : `Backups will run ${words}.`}
      {restarts && <b> Turning backups on restarts the database.</b>}
    </div>
  );
}

/** The fields of a `scale`, and the checkbox for `synchronous` if the operator supports it. */
function useScaling(view: DatabaseView | undefined, replicas: string | undefined) {
  const [choice, setChoice] = useState<boolean | null>(null);
  const scaled = replicas === undefined ? {} : { replicas: Number(replicas) };
  const usual = view !== undefined && predictSynchronous(view.planned, scaled);
  const synchronous = choice ?? usual;
  // For two replicas, the empty checkbox is the user's consent.
  const isChosen = synchronous !== usual || (scaled.replicas === 2 && !synchronous);
  const offersSynchronous = view?.database.operator === 'cloudnative-pg';
  const toggled: Readonly<Record<string, boolean>> =
    offersSynchronous && isChosen ? { synchronous } : {};
  const change = { ...scaled, ...toggled };
  const problem = view === undefined ? null : findSynchronousProblem(view, change);
  const checkbox = offersSynchronous && (
    <SynchronousCheckbox checked={synchronous} error={problem} onChange={setChoice} />
  );
  return { toggled, change, problem, checkbox };
}

export function DatabaseDialog({ name, action }: DialogProps<'database'>) {
  const { api } = useSession();
  const { verb, fields, note } = forms[action];
  const seen = useSeenDatabase(name);
  const view = seen.data;
  const isSchedule = action === 'schedule-backups';
  const title = `${verb} ${isSchedule ? 'of' : 'database'} ${shortName(name)}`;
  const [typed, setTyped] = useState<{ readonly [Each in Field]?: string }>(
    isSchedule ? { backupSchedule: '0 3 * * *' } : {},
  );
  const trimmed = Object.entries(typed).map(([field, text]) => [field, text.trim()] as const);
  const desired = Object.fromEntries(trimmed.filter(([, text]) => text !== ''));
  const scaling = useScaling(view, desired['replicas']);
  const entered = { ...desired, ...scaling.toggled };
  const changes = toFieldChanges(view?.planned ?? {}, entered);
  const check = (field: Field) =>
    view && desired[field] ? findProblem(view, field, desired[field]) : null;
  const isValid = scaling.problem === null && fields.every((field) => check(field) === null);
  const differs = changes.some(({ field, before, after }) => !isSameValue(field, before, after));
  const isComplete = fields.length === 0 || (isValid && differs);
  const start = async (shown: DatabaseView, idempotencyKey: string) => {
    const values = action === 'scale' ? scaling.change : desired;
    const body = { type: action, ...values };
    const { operation } = await sendIfUnchanged(shown, fields, {
      read: () => readView(api, name),
      send: (etag) => {
        const header = { 'If-Match': etag, 'X-Request-ID': idempotencyKey };
        const params = { path: { id: name }, header };
        return bodyOf(api.POST('/api/v1/databases/{id}/operations', { params, body }));
      },
    });
    return toAccepted(title, operation);
  };
  return (
    <Confirm
      question={`${title.replace(/^./, (first) => first.toLowerCase())}?`}
      verb={verb}
      command={view && toCommand(action, view.database, entered)}
      change={view && isComplete ? (id) => start(view, id) : null}
      onOutdated={seen.readAgain}
    >
      {fields.length > 0 && (
        <Group gap="md" align="start" grow maw="19rem">
          {fields.map((field) => (
            <FieldInput
              key={field}
              field={field}
              view={view}
              value={typed[field] ?? ''}
              problem={check(field)}
              onChange={(text) => setTyped({ ...typed, [field]: text })}
            />
          ))}
        </Group>
      )}
      {action === 'scale' && scaling.checkbox}
      <Loaded once result={seen}>
        {(it) => (
          <>
            <NewestOperation of={it} />
            {action === 'halt' && it.database.usedBy.length > 0 && (
              <Warning title="The database is in use">
                These deployments can't connect until you resume it:{' '}
                {formatNames(it.database.usedBy.map(shortName))}.
              </Warning>
            )}
            {isValid && changes.length > 0 && (
              <PreviewBox>
                <Changes of={changes} />
              </PreviewBox>
            )}
          </>
        )}
      </Loaded>
      {isSchedule && view && isComplete && (
        <ScheduleNote of={view} cron={desired['backupSchedule'] ?? ''} />
      )}
      {note && <div>{note}</div>}
    </Confirm>
  );
}

export function OperationDialog({ name, action, id }: DialogProps<'operation'>) {
  const { api } = useSession();
  const seen = useSeenDatabase(name);
  const path = { id };
  const operation = useOnce(['operation', id], (signal) =>
    bodyOf(api.GET('/api/v1/operations/{id}', { params: { path }, signal })),
  );
  const type = operation.data?.type ?? 'operation';
  const view = seen.data;
  const change = operation.data?.change;
  const send = async (shown: DatabaseView, fields: readonly string[], idempotencyKey: string) => {
    const header = { 'X-Request-ID': idempotencyKey };
    if (action === 'cancel') {
      await api.POST('/api/v1/operations/{id}/cancel', { params: { path, header }, body: {} });
      return `${name}: cancellation of the ${type} requested.`;
    }
    const retry = await sendIfUnchanged(shown, fields, {
      read: () => readView(api, name),
      send: (etag) => {
        const params = { path, header: { ...header, 'If-Match': etag } };
        return bodyOf(api.POST('/api/v1/operations/{id}/retry', { params, body: {} }));
      },
    });
    return toAccepted(`Retry the ${type} of ${shortName(name)}`, retry.operation);
  };
  return (
    <Confirm
      question={`${action} the ${type} of ${name}?`}
      verb={action === 'retry' ? 'Retry' : 'Cancel operation'}
      command={['db', action, id]}
      change={
        view && change ? (idempotencyKey) => send(view, Object.keys(change), idempotencyKey) : null
      }
      onOutdated={seen.readAgain}
    >
      <Loaded once result={operation}>
        {(it) => (
          <>
            <div>
              {capitalize(formatOperation(it))} by <UserName name={it.createdBy} />, {it.status}
              {it.reason && `: ${it.reason}`}
            </div>
            {action === 'retry' && <StepCommands steps={it.next} />}
            {action === 'cancel' && it.type === 'backup' && (
              <div>A deletion that waits for this backup then starts without it.</div>
            )}
            <Loaded once result={seen}>
              {(shown) =>
                action === 'retry' && (
                  <>
                    {shown.newest?.id !== id && <NewestOperation of={shown} />}
                    <Changes of={toFieldChanges(shown.planned, it.change)} />
                  </>
                )
              }
            </Loaded>
          </>
        )}
      </Loaded>
    </Confirm>
  );
}

export function ReadOnlyLoginDialog({ name, turnsOn }: DialogProps<'read-only-login'>) {
  const { api } = useSession();
  const seen = useSeenDatabase(name);
  const view = seen.data;
  const verb = turnsOn ? 'Turn on' : 'Turn off';
  const subject = `the read-only login of ${shortName(name)}`;
  const start = async (idempotencyKey: string) => {
    const params = { path: { id: name }, header: { 'X-Request-ID': idempotencyKey } };
    const body = { type: 'set-access', readOnlyLogin: turnsOn } as const;
    const accepted = await bodyOf(api.POST('/api/v1/databases/{id}/operations', { params, body }));
    return toAccepted(`${verb} ${subject}`, accepted.operation);
  };
  return (
    <Confirm
      question={`${verb.toLowerCase()} ${subject}?`}
      verb={verb}
      command={view && toCommand('set-access', view.database, { readOnlyLogin: String(turnsOn) })}
      change={view ? start : null}
    >
      <Loaded once result={seen}>
        {(it) => <NewestOperation of={it} />}
      </Loaded>
      <div>
        {turnsOn
          ? 'It can read all tables, and change none. In a team, deployers can get its password.'
          : 'Tools that use it lose their access. If you turn it on again, it gets a new password.'}
      </div>
    </Confirm>
  );
}
