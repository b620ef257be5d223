import { ApiProblem, type Schemas } from '@windlass/api-client';
import { expect, test } from 'vitest';
import { findUnresolvedFailures } from '../pages/unresolved-failures.ts';
import { describeError, isRejection } from './errors.ts';
import { formatClock } from './format.ts';
import { firstRange, type Position, rangeAfter, rangeBefore, readRange } from './list-range.ts';
import { seesActions } from './permissions.ts';
import { toRolloutLines } from './pods.ts';
import { keepOrder, toRows } from './steady-rows.ts';
import { getPagePath, getStepTarget } from './steps.ts';

test('frozen rows keep their order and get new data, and new rows are appended', () => {
  const row = (key: string, item: number, isGone = false) => ({ key, item, isGone });
  expect(keepOrder([row('a', 1), row('b', 1)], [row('c', 2), row('b', 2)])).toEqual([
    row('a', 1, true),
    row('b', 2),
    row('c', 2),
  ]);
});

test('items with the same key each get a row', () => {
  expect(
    keepOrder(
      [],
      toRows([1, 2], () => 'windlass'),
    ),
  ).toHaveLength(2);
});

test.each([
  [{ userId: 'bob', team: 'shop', namespace: 'shop-dev' }, true],
  [{ userId: 'bob', team: 'shop', namespace: 'shop-prod' }, false],
  [{ userId: 'ada', team: null }, true],
  [{ userId: 'ada', team: 'left' }, false],
  [{ userId: 'bob', team: null }, false],
  [{}, false],
])('a viewer sees the actions for what belongs to %j: %s', (owner, expected) => {
  const namespaces = [{ name: 'shop-dev', team: 'shop', hosts: [], role: 'reader' as const }];
  expect(seesActions({ role: 'viewer', userId: 'ada', namespaces }, owner)).toBe(expected);
});

test('a next step links to the page for its kind of resource', () => {
  const orders = { kind: 'database', name: 'orders' } as const;
  expect(getStepTarget(orders, { action: 'logs', label: '', previous: true })).toEqual({
    kind: 'page',
    path: '/databases/orders?tab=logs&previous=true',
  });
  expect(getStepTarget(orders, { action: 'restart', label: '' })).toEqual({
    kind: 'dialog',
    dialog: { ...orders, action: 'restart' },
  });
});

test.each([
  ['deployment', 'run-logs', '/deployments/a%26b?tab=logs&run=c%26d'],
  ['locks', 'lock', '/locks?scope=GLOBAL&prefix=a%26b'],
  ['windlass', 'locks', '/locks?scope=GLOBAL'],
  ['stream', 'streams', '/streams?application=a%26b'],
  ['windlass', 'streams', '/streams'],
] as const)('for the kind %s, the step %s links to its page', (kind, action, path) => {
  const subject = { kind, name: 'a&b', scope: 'GLOBAL' } as const;
  expect(getStepTarget(subject, { action, label: '', id: 'c&d' })).toEqual({ kind: 'page', path });
});

test.each([
  ['database', 'delete', { kind: 'delete-database', name: 'shop' }],
  ['deployment', 'delete', { kind: 'edit-deployment', name: 'shop', action: 'delete' }],
  ['database', 'recreate', { kind: 'database', name: 'shop', action: 'recreate' }],
  ['deployment', 'run-job', { kind: 'run', name: 'shop', job: 'x' }],
  ['deployment', 'compare', { kind: 'compare', name: 'shop', revision: 2 }],
  ['deployment', 'drop', { kind: 'dead-letter', action: 'drop', id: 'x' }],
] as const)('for a %s, the step %s opens its dialog', (kind, action, dialog) => {
  const step = { action, label: '', id: 'x', revision: 2 };
  expect(getStepTarget({ kind, name: 'shop' }, step)).toEqual({ kind: 'dialog', dialog });
});

test('a lock problem links to the locks of its scope', () => {
  expect(getPagePath({ kind: 'locks', name: 'eu', scope: 'GLOBAL' })).toBe('/locks?scope=GLOBAL');
});

test('unknown actions and external URLs are skipped', () => {
  const web = { kind: 'deployment', name: 'web' } as const;
  const newer: Schemas['NextStep'] = JSON.parse('{"action": "evict", "label": "evict"}');
  expect(getStepTarget(web, newer)).toBeNull();
  expect(
    getStepTarget(web, { action: 'runbook', label: '', path: 'javascript:alert(1)' }),
  ).toBeNull();
});

test("a proxy's 404 is an outage, and its page isn't shown", () => {
  const error = new ApiProblem({
    status: 404,
    code: 'unexpected-answer',
    title: '',
    detail: '<html>',
    errors: [],
    retryAfterMs: null,
  });
  expect(isRejection(error)).toBe(false);
  expect(describeError(error)).toBe('The API is unreachable (HTTP 404).');
});

test('a time includes the date unless it is today', () => {
  const time = new Date(2026, 11, 26, 3, 7);
  expect(formatClock(time, time)).toBe('03:07');
  expect(formatClock(time, null)).toBe('2026-12-26 03:07');
  expect(formatClock(time, new Date(2026, 11, 27))).toBe('2026-12-26 03:07');
});

test('a rollout has a line for each revision with pods, and always one for the current revision', () => {
  const pod = (revision: number | null, ready: boolean, reason: string | null = null) => {
    return { name: 'web', image: 'web:1', revision, ready, reason, restarts: 0, deletedAt: null };
  };
  const ending = { ...pod(38, false), deletedAt: '2026-12-26T03:00:00Z' };
  const crashing = { ...pod(41, false, 'CrashLoopBackOff'), restarts: 9 };
  const starting = pod(null, false, 'ContainerCreating');
  const pods = [starting, pod(40, true), pod(40, false, 'ErrImagePull'), crashing, ending];
  const lines = (revision: number, replicas: number) =>
    toRolloutLines({ revision, replicas, image: 'web:2' }, pods).map(
      (line) => `${line.revision}: ${line.text} (${line.tiles.map(({ tone }) => tone).join(' ')})`,
    );
  expect(lines(41, 2)).toEqual([
    '41: 1 crashing, 1 not created, 9 restarts (critical quiet)',
    '40: 1 ready, 1 failing (healthy critical)',
    'null: 1 starting (progress)',
  ]);
  expect(lines(42, 0)[0]).toBe('42: No pods ()');
});

test('a list of any length is read with at most three requests, and skips no row', async () => {
  const rows = Array.from({ length: 450 }, (_, index) => index);
  const read = ({ limit, cursor = '0' }: Position) => {
    const end = Number(cursor) + limit;
    const items = rows.slice(Number(cursor), end);
    return Promise.resolve({ items, nextCursor: end < rows.length ? String(end) : null });
  };
  let shown = await readRange(firstRange, 5, read);
  const ends = () => `${shown.items[0]}-${shown.items.at(-1)}`;
  const clicks = [ends()];
  while (shown.nextCursor !== null) {
    shown = await readRange(rangeAfter(shown.range, shown.nextCursor), 5, read);
    clicks.push(ends());
  }
  expect(clicks).toEqual(['0-4', '0-104', '0-204', '205-304', '205-404', '205-449']);
  shown = await readRange(rangeBefore(shown.range), 5, read);
  expect(ends()).toBe('0-204');
});

test('a failed operation can be retried until there is a newer one of its type', () => {
  expect(
    findUnresolvedFailures([
      { id: 'retry', type: 'restart', status: 'queued' },
      { id: 'retried', type: 'restart', status: 'failed' },
      { id: 'withdrawn', type: 'backup', status: 'cancelled' },
      { id: 'late', type: 'backup', status: 'deadline' },
      { id: 'older', type: 'backup', status: 'failed' },
    ]),
  ).toEqual(['late']);
});
