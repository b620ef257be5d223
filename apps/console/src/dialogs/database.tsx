import { Group, TextInput } from '@mantine/core';
import { bodyOf, type Schemas } from '@windlass/api-client';
import { useState } from 'react';
import { useOnce } from '../data/poll.ts';
import { operationText, textOf } from '../data/words.ts';
import { Loaded } from '../parts/page.tsx';
import { useSession } from '../session/session.ts';
import { Changes, Confirm, type FieldChange } from './confirm.tsx';
import type { DialogOf } from './dialog.ts';
import { useSeen } from './seen.ts';

const labels = { replicas: 'Replicas', cpu: 'CPU', memory: 'Memory', storage: 'Storage' };
type Field = keyof typeof labels;
type Form = { readonly verb: string; readonly fields: readonly Field[]; readonly note?: string };

const forms: Readonly<Record<DialogOf<'database'>['action'], Form>> = {
  restart: { verb: 'Restart', fields: [], note: 'Its pods restart, which ends open connections.' },
  resume: { verb: 'Resume', fields: [], note: 'Its pods start again.' },
  backup: { verb: 'Back up', fields: [], note: 'The database keeps running.' },
  scale: { verb: 'Scale', fields: ['replicas'] },
  resize: { verb: 'Resize', fields: ['cpu', 'memory'] },
  grow: { verb: 'Grow', fields: ['storage'], note: "Volumes can't shrink again." },
};

function useSeenDatabase(name: string) {
  const { api } = useSession();
  return useSeen<Schemas['Database']>(['database', name], (signal) =>
    api.GET('/api/v1/databases/{id}', { params: { path: { id: name } }, signal }),
  );
}

function changesOf(spec: Readonly<Record<string, unknown>>, wanted: object): FieldChange[] {
  return Object.entries(wanted).map(([field, value]) => ({
    field,
    before: field in spec ? textOf(spec[field]) : null,
    after: textOf(value),
  }));
}

export function DatabaseDialog({ name, action }: DialogOf<'database'>) {
  const { api } = useSession();
  const { verb, fields, note } = forms[action];
  const seen = useSeenDatabase(name);
  const [typed, setTyped] = useState<{ readonly [Each in Field]?: string }>({});
  const wanted = Object.fromEntries(Object.entries(typed).filter(([, text]) => text !== ''));
  const changes = changesOf(seen.data?.body.spec ?? {}, wanted);
  const isComplete =
    fields.length === 0 ||
    (changes.some(({ before, after }) => before !== after) && /^\d*$/.test(typed.replicas ?? ''));
  const etag = seen.data?.etag;
  const start = async (version: string, requestId: string) => {
    const header = { 'If-Match': version, 'X-Request-ID': requestId };
    const values = action === 'scale' ? { replicas: Number(typed.replicas) } : wanted;
    const init = { params: { path: { id: name }, header }, body: { type: action, ...values } };
    await api.POST('/api/v1/databases/{id}/operations', init);
    return `${name}: ${action} accepted.`;
  };
  return (
    <Confirm
      question={`${verb.toLowerCase()} database ${name}?`}
      verb={verb}
      change={etag !== undefined && isComplete ? (id) => start(etag, id) : null}
      onOutdated={seen.readAgain}
    >
      {fields.length > 0 && (
        <Group gap="sm">
          {fields.map((field) => (
            <TextInput
              key={field}
              label={labels[field]}
              description={seen.data && `Now: ${seen.data.body.spec[field]}`}
              w="9rem"
              value={typed[field] ?? ''}
              onChange={({ target }) => setTyped({ ...typed, [field]: target.value.trim() })}
            />
          ))}
        </Group>
      )}
      <Loaded once answer={seen}>
        {() => <Changes of={changes} />}
      </Loaded>
      {note && <div>{note}</div>}
    </Confirm>
  );
}

export function OperationDialog({ name, action, id }: DialogOf<'operation'>) {
  const { api } = useSession();
  const seen = useSeenDatabase(name);
  const path = { id };
  const operation = useOnce(['operation', id], (signal) =>
    bodyOf(api.GET('/api/v1/operations/{id}', { params: { path }, signal })),
  );
  const type = operation.data?.type ?? 'operation';
  const etag = seen.data?.etag;
  const send = async (version: string, requestId: string) => {
    const header = { 'X-Request-ID': requestId };
    if (action === 'cancel') {
      await api.POST('/api/v1/operations/{id}/cancel', { params: { path, header }, body: {} });
      return `${name}: asked to cancel the ${type}.`;
    }
    const params = { path, header: { ...header, 'If-Match': version } };
    await api.POST('/api/v1/operations/{id}/retry', { params, body: {} });
    return `${name}: ${type} accepted.`;
  };
  return (
    <Confirm
      question={`${action} the ${type} of ${name}?`}
      verb={action === 'retry' ? 'Retry' : 'Cancel the operation'}
      change={etag !== undefined && operation.data ? (requestId) => send(etag, requestId) : null}
      onOutdated={seen.readAgain}
    >
      <Loaded once answer={operation}>
        {(it) => (
          <>
            <div>
              {operationText(it)}, by {it.createdBy}. {it.status}
              {it.reason && `: ${it.reason}`}
            </div>
            <Loaded once answer={seen}>
              {({ body }) => action === 'retry' && <Changes of={changesOf(body.spec, it.change)} />}
            </Loaded>
          </>
        )}
      </Loaded>
    </Confirm>
  );
}
