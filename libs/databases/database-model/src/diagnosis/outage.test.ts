import { expect, it } from 'vitest';
import { walVolumeFullReason } from '../drivers/full-disk.ts';
import type { Database, Operation } from '../operations/records.ts';
import { read, toUsage, unread } from '../usage/readings.test-support.ts';
import { ago, nowMs, operation, toDatabase } from './facts.test-support.ts';
import { type Downtime, findLockWaits, findOutage } from './outage.ts';

const down = { health: 'unhealthy', downSince: ago(3) } as const;
const running = (type: Operation['type'], fields: Partial<Operation> = {}) =>
  operation({
    type,
    status: 'running',
    createdBy: 'system:serviceaccount:windlass:ada',
    startedAt: ago(4),
    endedAt: null,
    ...fields,
  });
const usage = toUsage(nowMs, [read(1)], [unread(1, 'exhausted')]);

it.for<[string | null, Partial<Database & Downtime>, Operation?]>([
  [null, { health: 'degraded' }, running('resize')],
  [null, { health: 'provisioning' }, running('resize')],
  ['down: is not ready yet', { health: 'provisioning' }, running('create')],
  ["down: has been down since ada's resize 4 min ago", down, running('resize')],
  [
    "down: has been down since ada's halt 4 min ago",
    { ...down, health: 'halted' },
    running('halt'),
  ],
  ['down: has been down for 3 min', down, running('backup')],
  ['down: has been down for 3 min', down, running('resize', { endedAt: ago(3.5) })],
  ['down: has been down for 3 min', down, running('resize', { startedAt: ago(30) })],
  [
    'down: has been down for 3 min (it is halted)',
    { ...down, health: 'halted' },
    running('halt', { startedAt: ago(1) }),
  ],
  [
    'down: has been down for 3 min (its disk is full)',
    { ...down, healthReason: walVolumeFullReason },
  ],
  ['gone: has been down for 3 min (it was deleted)', { ...down, status: 'gone' }],
  ['exhausted: has no free connections', { usage }],
  ['recovered: was down for 3 min, until 4 min ago', { downSince: ago(7), downUntil: ago(4) }],
  ['unknown: is in an unknown state', { ...down, unreadSince: ago(2) }],
  ['unknown: is in an unknown state', { ...down, health: 'unknown' }],
])('case %#: %s', ([expected, fields, last]) => {
  const database = { downSince: null, downUntil: null, ...toDatabase(fields) };
  const outage = findOutage({ database, operations: last ? [last] : [] }, nowMs);
  expect(outage && `${outage.state}: ${outage.text}`).toBe(expected);
});

it('only reports waits for locks from a current reading', () => {
  const blocked = toUsage(nowMs, [read(1)]);
  const activity = blocked.activity && { ...blocked.activity, hasLockWaits: false };
  const find = (reading: Database['usage'], atMs: number) =>
    findLockWaits(toDatabase({ usage: reading }), atMs)?.text ?? null;
  expect(find(blocked, nowMs + 20_000)).toBe(
    'had queries waiting for locks 20 s ago (oldest transaction: 14 min)',
  );
  expect(find(blocked, nowMs + blocked.validMs)).toBeNull();
  expect(find({ ...blocked, activity }, nowMs)).toBeNull();
  expect(find(null, nowMs)).toBeNull();
});
