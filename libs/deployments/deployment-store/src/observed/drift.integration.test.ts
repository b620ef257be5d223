import { required } from '@windlass/base';
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  accept,
  change,
  finish,
  lease,
  observing,
  openTestStore,
  scaling,
  type TestStore,
} from '../testing/test-store.ts';

let db: TestStore;

beforeAll(async () => {
  db = await openTestStore();
});
afterAll(() => db.close());

it('only records a check beside an open revision while that revision waits', async () => {
  const { store } = db;
  const spec = { image: 'shop:1', replicas: 1, service: { ports: [{ port: 80 }] } };
  const { id: requestId } = await accept(store, 'web', { spec });
  await finish(store, 'web');
  await store.recordObserved(observing('web', 1, { requestId, revision: 1 }));
  await change(store, scaling('web', 2));
  await change(store, scaling('web', 3));
  const candidate = required((await store.listDriftCandidates('default'))[0], 'a candidate');
  expect(candidate).toMatchObject({ revision: 1, spec, open: { revision: 2 } });
  const record = (message: string) => {
    const drift = {
      reason: 'ObjectMissing',
      kind: 'Service',
      name: 'web',
      isCritical: true,
    } as const;
    return store.recordDrift(candidate, [{ ...drift, message }], []);
  };

  const attempt = await lease(store, 'web');
  expect(await record('during an attempt')).toBe(false);
  await store.requeueRevision(attempt, null, 0, false);
  expect(await record('between two attempts')).toBe(true);
  await finish(store, 'web');
  expect(await record('after the revision')).toBe(false);
});
