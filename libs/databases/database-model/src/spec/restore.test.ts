import { expect, it } from 'vitest';
import { computeDeadlineMs, isSameRestore, parseRestore, type RestoreRequest } from './restore.ts';
import { defaultSpec } from './types.ts';

const database = 'orders';
const stored = { store: 'lost', archive: 'orders-x7k2p' };
const time = '2026-12-27T09:30:00Z';

it.each<[RestoreRequest, string]>([
  [{}, 'store'],
  [{ store: 'lost' }, 'archive'],
  [{ database, store: 'lost' }, 'store'],
  [{ database, archive: 'of-another-user' }, 'archive'],
  [{ ...stored, backup: 'monday' }, 'backup'],
  [{ database, backup: 'monday', time }, 'time'],
  [{ database, time: '10m' }, 'time'],
  [{ database, time: '2026-12-27T09:30:00' }, 'time'],
  [{ database, time: '2026-02-30T09:30:00Z' }, 'time'],
])('rejects %j', (request, field) => {
  expect(parseRestore(request)).toMatchObject({ error: { field: `restore.${field}` } });
});

it.each([
  ['2026-12-27T10:30:00.000+01:00', time],
  ['2026-12-27 09:30:00.123456789z', '2026-12-27T09:30:00.123456Z'],
])('converts %s to UTC, with microseconds', (sent, expected) => {
  expect(parseRestore({ database, time: sent })).toMatchObject({ value: { time: expected } });
});

it.each<[RestoreRequest, boolean]>([
  [{ database, time }, true],
  [{ database: 'id', time }, true],
  [{ ...stored, time }, true],
  [{ database }, false],
  [{ database: 'stock', time }, false],
  [{ ...stored, archive: 'stock-x7k2p', time }, false],
  [{ database, backup: 'monday' }, false],
])('compares %j with the source of a database', (request, expected) => {
  const source = { ...stored, database: 'orders.shop', databaseId: 'id', time };
  expect(isSameRestore(request, source)).toBe(expected);
});

it.each([
  ['create', {}, '25Gi', 1],
  ['create', {}, '26Gi', 2],
  ['create', {}, '100Ti', 7 * 24],
  ['create', null, '100Gi', 1],
  ['restart', {}, '100Gi', 1],
] as const)('gives a %s from %j with %s %i hours', (type, restoredFrom, storage, hours) => {
  const spec = { ...defaultSpec, replicas: 3, restoredFrom, storage };
  expect(computeDeadlineMs(type, spec, 3_600_000)).toBe(hours * 3_600_000);
});
