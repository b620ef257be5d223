/** A worker that crashes in every other step, before it can record the result. */
import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock } from '@windlass/base';
import { getDriver, getRequestDriver } from '@windlass/database-model';
import type { DatabaseRecord, DatabaseStore } from '@windlass/database-store';
import { createLog } from '@windlass/telemetry';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type DatabaseFixture, databaseFixture } from '../testing/database-fixture.ts';
import { type WorkerFixture, workerFixture } from '../testing/worker-fixture.ts';
import { advanceDatabase } from './advance-database.ts';

const driver = getDriver('postgres', 'kubedb');
const log = createLog({ app: 'test', level: 'error', format: 'text' });
/** Short, so that the next worker doesn't have to wait for the lease of the crashed one. */
const leaseMs = 50;
const pauseMs = 50;

let fixture: WorkerFixture;
let databases: DatabaseFixture;
beforeAll(async () => {
  fixture = await workerFixture({ kubedb: true });
  databases = databaseFixture(fixture);
}, 240_000);
afterAll(() => fixture.close());

/** Loses every other result: the cluster was changed, but nothing was recorded. */
function dyingStore(store: DatabaseStore): DatabaseStore {
  let checks = 0;
  return {
    ...store,
    leaseDatabase: (key) => store.leaseDatabase(key, leaseMs),
    renewLease: (lease, _ms, mark) => store.renewLease(lease, leaseMs, mark),
    recordAndRelease: async (lease, result) => {
      checks += 1;
      if (checks % 2 === 1) throw new Error('the worker died');
      return store.recordAndRelease(lease, result);
    },
  };
}

async function work(
  { resourceName, namespace }: DatabaseRecord,
  signal: AbortSignal,
): Promise<void> {
  const store = dyingStore(fixture.databases);
  const { kube } = fixture;
  const wakeActivity = () => undefined;
  const wake = async () => undefined;
  const deps = {
    store,
    kube,
    log,
    signal,
    clock: systemClock,
    wakeActivity,
    wake,
    backupSecret: null,
  };
  while (!signal.aborted) {
    await advanceDatabase(
      {
        ...deps,
        hasOtherInstallations: false,
        secretUsers: fixture.secretUsers,
      },
      `${resourceName}.${namespace}`,
    ).catch(() => undefined);
    await sleep(pauseMs);
  }
}

it('repeats no step that has an effect, and completes every operation', async () => {
  const controller = new AbortController();
  const database = await databases.create('fragile');
  const working = work(database, controller.signal);
  expect(await databases.finished(await databases.lastOperation(database))).toMatchObject({
    status: 'done',
  });
  const { secret, urlSecret } = driver.connection(database);
  const names = [secret.name, urlSecret.name, `${database.resourceName}-ca`];
  for (const [index, name] of names.entries()) {
    await fixture.create(`user-${index}`, { envFrom: [{ secretRef: { name } }] });
  }
  const rotated = await databases.finished(await databases.start('fragile', 'rotate-credentials'));
  expect(rotated.reason).toBe('Restarting the deployments that use it: user-0, user-1.');
  const users = await fixture.requests.listRequests(
    { userId: null },
    {},
    { limit: 9, after: null },
  );
  expect(users.items.map(({ revision }) => revision)).toEqual([1, 2, 2]);
  for (const [type, change] of [
    ['restart', {}],
    ['halt', { halted: true }],
    ['resume', { halted: false }],
  ] as const) {
    expect(await databases.finished(await databases.start('fragile', type, change))).toMatchObject({
      status: 'done',
    });
  }
  const { kind, getTargetName } = getRequestDriver(driver, 'restart');
  const { items } = await fixture.kube.listAll(kind, { namespace: fixture.namespace });
  expect(items.map(getTargetName)).toEqual([database.resourceName, database.resourceName]);
  controller.abort();
  await working;
}, 120_000);
