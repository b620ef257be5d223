import type { Schemas } from '@windlass/api-client';
import { parseRestore } from '@windlass/database-model';
import { expect, it } from 'vitest';
import { listPoints, toRestore } from './restore-points.ts';

const at = (clock: string) => `2026-12-27T${clock}Z`;
const release = { deployment: 'web.shop', status: 'succeeded' } as const;
const list: Schemas['BackupList'] = {
  items: [
    { name: 'broken', status: 'failed', reason: '', size: null, createdAt: at('04:00:00') },
    { name: 'nightly', status: 'done', reason: '', size: null, createdAt: at('03:00:00') },
  ],
  engine: 'postgres',
  archive: 'orders',
  isArchiving: true,
  earliestRestoreAt: at('03:01:00.000'),
  latestRestoreAt: at('11:54:00.000'),
  releases: [
    { ...release, revision: 40, startedAt: at('09:30:00.900') },
    { ...release, revision: 39, startedAt: at('03:00:30.000') },
  ],
};
const offer = (fields: Partial<typeof list>) =>
  listPoints({ ...list, ...fields }, Date.parse(at('12:00:00')))
    .flatMap(({ items }) => items)
    .filter(({ label }) => label !== 'Another time')
    .map(({ value }) => toRestore(value));

it('offers only what can be restored', () => {
  const others = [{}, { time: at('09:30:00') }, { backup: 'nightly' }];
  expect(offer({})).toEqual([{ time: at('11:50:00') }, ...others]);
  expect(offer({ isArchiving: false, latestRestoreAt: at('10:00:00.000') })).toEqual(others);
  expect(offer({ earliestRestoreAt: null, latestRestoreAt: null })).toEqual(others.slice(-1));
});

it.each(['2026-12-27 09:30', '2026-12-27T09:30:00Z', '2026-12-27 10:30:00+01:00 '])(
  'sends "%s" as the API expects it, in UTC unless it has a zone',
  (typed) => {
    const parsed = parseRestore({ database: 'orders', ...toRestore(`time:${typed}`) });
    expect(parsed).toMatchObject({ value: { time: at('09:30:00') } });
  },
);
