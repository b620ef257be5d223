import type { DegradedCause } from '@windlass/deployment-model';
import { bob, everything, firstPage } from '@windlass/postgres/testing';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { RequestRecord } from '../requests/requests.ts';
import {
  accept,
  change,
  changing,
  finish,
  observing,
  openTestStore,
  scaling,
  type TestStore,
  updating,
} from '../testing/test-store.ts';

let db: TestStore;
beforeAll(async () => {
  db = await openTestStore();
});
afterAll(() => db.close());

const crash: DegradedCause = { reason: 'CrashLoopBackOff', message: 'It exits', exitCode: 3 };
const lines = [{ at: '2031-01-01T00:00:00Z', text: 'password hunter2' }];
const log = { revision: 1, pod: 'a', container: 'web', lines };

/** A healthy deployment, in a namespace with the same name. */
async function deploy(name: string): Promise<RequestRecord> {
  const request = await accept(db.store, name, { namespace: name });
  await finish(db.store, name);
  const healthy = { namespace: name, health: 'Healthy', readyReplicas: 1 } as const;
  await db.store.recordObserved(observing(name, 1, healthy));
  return request;
}

const degrade = ({ identifier, id }: RequestRecord, revision: number, cause = crash) =>
  db.store.recordDegraded(identifier, { requestId: id, revision, cause });
const readCause = async (name: string) =>
  (await db.store.listRevisions(everything, name, firstPage)).items[0]?.degraded;
const listStored = (name: string) =>
  db.rows(`SELECT revision FROM crash_logs WHERE identifier = '${name}'`);

it('blames a scale only if its pods were healthy before', async () => {
  const request = await deploy('scaled');
  const changes = [
    scaling('scaled', 2),
    updating('scaled', { image: 'bad' }),
    scaling('scaled', 3),
  ];
  for (const each of changes) {
    await change(db.store, each);
    await finish(db.store, 'scaled');
  }
  const recorded = await Promise.all([1, 2, 3, 4].map((revision) => degrade(request, revision)));
  expect(recorded.map((each) => each?.revision)).toEqual([1, 2, 3, 3]);
  expect(await degrade({ ...request, id: 'another request' }, 1)).toBeNull();
});

it('keeps the exit code between two crashes, and needs the log only once', async () => {
  const request = await deploy('loop');
  expect(await degrade(request, 1)).toEqual({ revision: 1, hasRecentLog: false });
  await db.store.saveCrashLog('loop', log);
  expect(await degrade(request, 1)).toEqual({ revision: 1, hasRecentLog: true });
  await degrade(request, 1, { reason: 'NotReady', message: '', exitCode: null });
  expect(await readCause('loop')).toMatchObject({ ...crash, hasLog: true });
});

it.each<[string, (name: string) => Promise<unknown>]>([
  [
    'seven-days',
    (name) =>
      db.rows(
        `UPDATE crash_logs SET saved_at = now() - interval '7 days 1 second' WHERE identifier = '${name}'`,
      ),
  ],
  [
    'another-team',
    (name) =>
      db.rows(
        `INSERT INTO team_namespaces (namespace, team, members, hosts) VALUES ('${name}', 'next', '{}', '{}')`,
      ),
  ],
  ['deleted-namespace', (name) => db.store.recordAbsent(name, name, '2', true)],
])('hides and then deletes the lines, but keeps the cause: %s', async (name, expire) => {
  await degrade(await deploy(name), 1);
  await db.store.saveCrashLog(name, log);
  await db.store.pruneCrashLogs('expired');
  expect(await db.store.findCrashLog(everything, name)).toMatchObject(log);

  await expire(name);
  expect(await db.store.findCrashLog(everything, name)).toBeNull();
  expect(await readCause(name)).toMatchObject({ ...crash, hasLog: false });
  await db.store.pruneCrashLogs('expired');
  expect(await listStored(name)).toEqual([]);
});

it("deletes the lines with the deployment, and doesn't save late ones for the next owner", async () => {
  await deploy('reused');
  await db.store.saveCrashLog('reused', log);
  await change(db.store, changing('reused', { operation: 'DELETE' }));
  await finish(db.store, 'reused');
  expect(await listStored('reused')).toEqual([]);

  await accept(db.store, 'reused', { actor: bob });
  await db.store.recordObserved(observing('reused', 5, { revision: 3 }));
  await db.store.saveCrashLog('reused', log);
  expect(await listStored('reused')).toEqual([]);
});
