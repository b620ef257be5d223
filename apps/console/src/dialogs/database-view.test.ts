import { ApiProblem, type Schemas } from '@windlass/api-client';
import { usualSpec } from '@windlass/database-model';
import { expect, test } from 'vitest';
import { type DatabaseView, sendIfUnchanged, viewOf } from './database-view.ts';

type Operation = Schemas['DatabaseOperation'];

function scale(id: string, replicas: number, status: Operation['status']): Operation {
  const at = '2026-12-26T03:00:00Z';
  return {
    id,
    database: 'orders',
    type: 'scale',
    change: { replicas },
    origin: 'user',
    status,
    step: 'ended',
    reason: '',
    cancellable: false,
    requestName: null,
    createdBy: 'ada',
    createdAt: at,
    startedAt: at,
    deadline: at,
    endedAt: status === 'running' || status === 'queued' ? null : at,
  };
}

const view = (etag: string, replicas: number, ...operations: Operation[]) =>
  viewOf(
    etag,
    { engine: 'postgres', operator: 'kubedb', spec: { ...usualSpec, replicas } },
    operations,
  );

const mismatch = new ApiProblem({
  status: 412,
  code: 'version-mismatch',
  title: '',
  detail: '',
  errors: [],
  retryAfterMs: null,
});
const seen = view('1', 1, scale('a', 3, 'running'));

test.each<[string, DatabaseView, string[], boolean]>([
  ['only the health has changed', { ...seen, etag: '2' }, ['replicas'], true],
  ['the earlier scale is done', view('2', 3, scale('a', 3, 'done')), ['replicas'], true],
  ['it has failed', view('2', 1, scale('a', 3, 'failed')), ['replicas'], false],
  ['it has failed, and no field is shown', view('2', 1, scale('a', 3, 'failed')), [], true],
  ['somebody has added an operation', view('2', 3, scale('b', 3, 'queued')), [], false],
  ['the database changes all the time', { ...seen, etag: 'old' }, [], false],
])(
  'a 412 is only final if the dialog is out of date: %s',
  async (_, current, fields, isAccepted) => {
    const sent = sendIfUnchanged(seen, fields, {
      read: () => Promise.resolve(current),
      send: (etag) => (etag === '2' ? Promise.resolve() : Promise.reject(mismatch)),
    });
    expect(await sent.catch((error: unknown) => error)).toBe(isAccepted ? undefined : mismatch);
  },
);
