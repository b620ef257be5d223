import type { NewAuditEntry } from '@windlass/team-store';
import { createLog, createMetrics } from '@windlass/telemetry';
import { expect, it } from 'vitest';
import { testCaller } from '../testing/teams.ts';
import { createRejectionAudit } from './rejections.ts';

const rejection = { target: 'orders', namespace: null, resource: null, code: 'not-found' } as const;

function start() {
  const entries: NewAuditEntry[] = [];
  const audit = createRejectionAudit({
    journal: { audit: async (entry) => void entries.push(entry) },
    nowMs: () => 0,
    log: createLog({ app: 'api', level: 'error', format: 'text' }),
    metrics: createMetrics('api'),
  });
  return { ...audit, entries };
}

it('records other users and actions during a flood, and counts what it leaves out', async () => {
  const { record, stop, entries } = start();
  const reject = (times: number, user: string, action: string) => {
    for (let time = 0; time < times; time += 1)
      record({ caller: testCaller(user), action, ...rejection });
  };
  reject(5_000, 'eve', 'scale');
  reject(5, 'eve', 'credentials');
  reject(1, 'ada', 'scale');
  await stop();
  expect(entries.filter(({ action }) => action === 'credentials')).toHaveLength(5);
  expect(entries.slice(15)).toMatchObject([
    { userId: 'ada' },
    { userId: 'eve', action: 'scale', detail: expect.stringContaining(': 4990.') },
  ]);
});

it('names each tried resource once in a summary, up to a bound, and only to those who may know it', async () => {
  const { record, stop, entries } = start();
  const eve = { ...rejection, caller: testCaller('eve'), action: 'credentials' };
  for (let index = 0; index < 100; index += 1) record(eve);
  for (let index = 0; index < 200; index += 1)
    record({ ...eve, resource: { name: `db-${Math.floor(index / 2)}`, namespace: 'shop' } });
  record({ ...eve, namespace: 'blog', resource: { name: 'posts', namespace: 'blog' } });
  await stop();
  const [others, own] = entries.slice(10);
  expect(others).toMatchObject({
    namespace: null,
    resources: { length: 50, 49: { name: 'db-49' } },
  });
  expect(own).toMatchObject({ namespace: 'blog', resources: [{ name: 'posts' }] });
});
