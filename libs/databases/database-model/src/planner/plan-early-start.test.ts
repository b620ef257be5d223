import { expect, it } from 'vitest';
import type { LeasedDatabase } from '../operations/steps/context.ts';
import { buildOperation, check, databaseWith, metadata, spec } from './check.test-support.ts';

const toClaim = (name: string, storage: string, phase = 'Bound') => ({
  metadata: { name },
  spec: { resources: { requests: { storage } } },
  status: { phase },
});
// A worker has crashed after the first claim, and the third has no volume yet.
const objects = {
  clusters: [{ metadata, spec: { storage: { size: '10Gi' } } }],
  persistentvolumeclaims: [
    toClaim('1', '20Gi'),
    toClaim('2', '10Gi'),
    toClaim('3', '10Gi', 'Pending'),
  ],
};
const change = { storage: '20Gi' };
const full = { healthReason: 'DiskFull' };
const down = { health: 'unhealthy' } as const;

function toUsage(usedPercent: number): Partial<LeasedDatabase> {
  const usage = { storage: spec.storage, disk: { usedPercent } };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- nothing else is used
  return { health: 'healthy', usage: usage as LeasedDatabase['usage'] };
}

it.each([
  ['on a full disk', 'restart', full, {}, true],
  ['at 80 percent', 'restart', toUsage(80), {}, true],
  ['at 79 percent', 'restart', toUsage(79), {}, false],
  ['that has begun', 'restart', {}, { step: 'progressing' }, true],
  ['that was cancelled', 'restart', full, { isCancelled: true }, false],
  ['during an outage', 'update', down, {}, true],
  ['during an outage', 'restart', down, {}, false],
  ['on a full disk', 'adopt', full, {}, false],
] as const)('decides whether a grow %s waits for the %s', (_name, type, fields, state, expands) => {
  const database = databaseWith({ operator: 'cloudnative-pg', ...fields });
  const running = buildOperation(type, { step: 'progressing', startedAt: new Date(0) });
  const queued = { id: '3', change, status: 'queued', step: 'queued', ...state } as const;
  const later = [buildOperation('grow', queued)];
  const { writes } = check(database, running, objects, { later });
  expect(writes).toEqual(expands ? ['patch claim 2'] : []);
});

it('expands the remaining claims before it changes the resource', () => {
  const database = databaseWith({ operator: 'cloudnative-pg' });
  const { writes } = check(database, buildOperation('grow', { change }), objects);
  expect(writes).toEqual(['patch claim 2', 'add /spec/storage/size']);
});
