import { ApiProblem, type Schemas } from '@windlass/api-client';
import { defaultSpec } from '@windlass/database-model';
import { expect, test } from 'vitest';
import { type DatabaseView, sendIfUnchanged, sizeProblem } from './database-view.ts';

type Operation = Schemas['DatabaseOperation'];

const at = '2026-12-26T03:00:00Z';

function scale(id: string, replicas: number, status: Operation['status']): Operation {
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

const view = (etag: string, replicas: number, newest: Operation): DatabaseView => ({
  etag,
  database: { engine: 'postgres', operator: 'kubedb', spec: { ...defaultSpec, replicas } },
  planned: { ...defaultSpec, replicas, ...(newest.endedAt === null && newest.change) },
  newest,
});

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
  ['an operation was added', view('2', 3, scale('b', 3, 'queued')), [], false],
  ['the database changes all the time', { ...seen, etag: 'old' }, [], false],
])(
  'a 412 is retried unless the dialog is out of date: %s',
  async (_, current, fields, isAccepted) => {
    const sent = sendIfUnchanged(seen, fields, {
      read: () => Promise.resolve(current),
      send: (etag) => (etag === '2' ? Promise.resolve() : Promise.reject(mismatch)),
    });
    expect(await sent.catch((error: unknown) => error)).toBe(isAccepted ? undefined : mismatch);
  },
);

test.each([
  ['replicas', '3', null],
  ['replicas', '1.5', 'must be a whole number from 1 to 100'],
  ['replicas', '0', 'must be a whole number from 1 to 100'],
  ['replicas', '10', 'must be 1, or from 2 to 9'],
  ['cpu', '1.5', null],
  ['cpu', '0m', 'must be a quantity such as 500m'],
  ['memory', '4', 'must be a quantity such as 1Gi'],
  ['storage', '1Ti', null],
  ['storage', '15Gi', "must be at least 20Gi: volumes can't shrink"],
] as const)('while a volume grows to 20Gi, %s %s has the problem: %s', (field, text, problem) => {
  const grow: Operation = { ...scale('a', 1, 'queued'), type: 'grow', change: { storage: '20Gi' } };
  expect(sizeProblem(view('1', 1, grow), field, text)).toBe(problem);
});
