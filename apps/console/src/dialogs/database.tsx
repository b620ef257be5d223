import { Group, TextInput } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { type ApiClient, bodyOf } from '@windlass/api-client';
import { isSameValue, type SizeField } from '@windlass/database-model';
import { useState } from 'react';
import { Loaded } from '../components/page.tsx';
import { Ago } from '../components/text.tsx';
import { formatOperation, formatValue } from '../data/format.ts';
import { useOnce } from '../data/poll.ts';
import { useSession } from '../session/session.ts';
import { Changes, Confirm, type FieldChange } from './confirm.tsx';
import {
  type DatabaseView,
  sendIfUnchanged,
  sizeProblem,
  toDatabaseView,
} from './database-view.ts';
import type { DialogProps } from './dialog.ts';
import { readBodyAndEtag, useSeen } from './seen.ts';

const labels = { replicas: 'Replicas', cpu: 'CPU', memory: 'Memory', storage: 'Storage' };
type Form = {
  readonly verb: string;
  readonly fields: readonly SizeField[];
  readonly note?: string;
};

const forms: Readonly<Record<DialogProps<'database'>['action'], Form>> = {
  restart: { verb: 'Restart', fields: [], note: 'All open connections will be closed.' },
  resume: { verb: 'Resume', fields: [], note: 'The pods will be started again.' },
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
const TYPING_PAUSE_MS = 500;
/** Enough to include all open operations: they are the newest, and by default far fewer. */
const OPERATIONS_MAX = 100;

async function readView(api: ApiClient, name: string, signal: AbortSignal | null = null) {
  const path = { id: name };
  const { body, etag } = await readBodyAndEtag(
    api.GET('/api/v1/databases/{id}', { params: { path }, signal }),
  );
  const params = { path, query: { limit: OPERATIONS_MAX } };
  const { items } = await bodyOf(api.GET('/api/v1/databases/{id}/operations', { params, signal }));
  return toDatabaseView(etag, body, items);
}

function useSeenDatabase(name: string) {
  const { api } = useSession();
  return useSeen(['database', name], (signal) => readView(api, name, signal));
}

function SizeInput(props: {
  readonly field: SizeField;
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
      description={view && `Current: ${now}${soon === now ? '' : `, pending: ${soon}`}`}
      error={settled === value && problem !== null && `${labels[field]} ${problem}.`}
      errorProps={{ role: 'alert' }}
      styles={{ wrapper: { maxWidth: '9rem' } }}
      value={value}
      onChange={({ target }) => onChange(target.value.trim())}
    />
  );
}

/** After a 412, this shows the concurrent change. */
function NewestOperation({ of: { newest } }: { readonly of: DatabaseView }) {
  if (newest === undefined) return null;
  return (
    <div data-tone="quiet">
      Latest operation: {formatOperation(newest)} by {newest.createdBy},{' '}
      <Ago at={newest.createdAt} /> ({newest.status}).
    </div>
  );
}

function toFieldChanges(spec: Readonly<Record<string, unknown>>, desired: object): FieldChange[] {
  return Object.entries(desired).map(([field, value]) => ({
    field,
    before: field in spec ? formatValue(spec[field]) : null,
    after: formatValue(value),
  }));
}

export function DatabaseDialog({ name, action }: DialogProps<'database'>) {
  const { api } = useSession();
  const { verb, fields, note } = forms[action];
  const seen = useSeenDatabase(name);
  const view = seen.data;
  const [typed, setTyped] = useState<{ readonly [Each in SizeField]?: string }>({});
  const desired = Object.fromEntries(Object.entries(typed).filter(([, text]) => text !== ''));
  const changes = toFieldChanges(view?.planned ?? {}, desired);
  const findProblem = (field: SizeField) =>
    view && typed[field] ? sizeProblem(view, field, typed[field]) : null;
  const isValid = fields.every((field) => findProblem(field) === null);
  const differs = changes.some(({ field, before, after }) => !isSameValue(field, before, after));
  const isComplete = fields.length === 0 || (isValid && differs);
  const start = async (shown: DatabaseView, requestId: string) => {
    const values = action === 'scale' ? { replicas: Number(typed.replicas) } : desired;
    await sendIfUnchanged(shown, fields, {
      read: () => readView(api, name),
      send: (etag) =>
        api.POST('/api/v1/databases/{id}/operations', {
          params: { path: { id: name }, header: { 'If-Match': etag, 'X-Request-ID': requestId } },
          body: { type: action, ...values },
        }),
    });
    return `${name}: ${action} accepted.`;
  };
  return (
    <Confirm
      question={`${verb.toLowerCase()} database ${name}?`}
      verb={verb}
      change={view && isComplete ? (id) => start(view, id) : null}
      onOutdated={seen.readAgain}
    >
      {fields.length > 0 && (
        <Group gap="md" align="start" grow maw="19rem">
          {fields.map((field) => (
            <SizeInput
              key={field}
              field={field}
              view={view}
              value={typed[field] ?? ''}
              problem={findProblem(field)}
              onChange={(text) => setTyped({ ...typed, [field]: text })}
            />
          ))}
        </Group>
      )}
      <Loaded once result={seen}>
        {(it) => (
          <>
            <NewestOperation of={it} />
            {isValid && <Changes of={changes} />}
          </>
        )}
      </Loaded>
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
  const send = async (shown: DatabaseView, fields: readonly string[], requestId: string) => {
    const header = { 'X-Request-ID': requestId };
    if (action === 'cancel') {
      await api.POST('/api/v1/operations/{id}/cancel', { params: { path, header }, body: {} });
      return `${name}: cancellation of the ${type} requested.`;
    }
    await sendIfUnchanged(shown, fields, {
      read: () => readView(api, name),
      send: (etag) => {
        const params = { path, header: { ...header, 'If-Match': etag } };
        return api.POST('/api/v1/operations/{id}/retry', { params, body: {} });
      },
    });
    return `${name}: ${type} accepted.`;
  };
  return (
    <Confirm
      question={`${action} the ${type} of ${name}?`}
      verb={action === 'retry' ? 'Retry' : 'Cancel operation'}
      change={view && change ? (requestId) => send(view, Object.keys(change), requestId) : null}
      onOutdated={seen.readAgain}
    >
      <Loaded once result={operation}>
        {(it) => (
          <>
            <div>
              {formatOperation(it)} by {it.createdBy}, {it.status}
              {it.reason && `: ${it.reason}`}
            </div>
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
