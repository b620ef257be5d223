/** KCL's rows in both layouts, with a real dynalite: which are read and written, and how often. */
import { randomBytes } from 'node:crypto';
import { PutItemCommand } from '@aws-sdk/client-dynamodb';
import {
  type CallReport,
  connectDynamodb,
  type Dynamodb,
  ensureTable,
  leaseTableSchema,
  openLeaseTable,
} from '@windlass/lease-table';
import { readGoldenRows } from '@windlass/lease-table/testing';
import { ownServer, startDynamodb } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openKclTables } from './kcl-tables.ts';

const nowMs = 1_795_190_792_000;
const testCredentials = { accessKeyId: 'test', secretAccessKey: 'test' };
/** On a busy machine, a response can take seconds. The tests count calls, so none may fail. */
const responseMsMax = 60_000;
const newName = () => `app-${randomBytes(4).toString('hex')}`;

let dynamodb: Dynamodb;
let stop = async () => {};
let calls: CallReport[] = [];

beforeAll(async () => {
  const own = await ownServer(startDynamodb, { inMemory: true });
  dynamodb = connectDynamodb({
    region: 'us-east-1',
    credentials: testCredentials,
    endpoint: own.current().url,
    onCall: (report) => calls.push(report),
    connectDeadlineMs: responseMsMax,
    attemptDeadlineMs: responseMsMax,
    retry: { callDeadlineMs: responseMsMax },
  });
  stop = own.drop;
});

afterAll(async () => {
  dynamodb.close();
  await stop();
});

describe('if KCL has never used the tables', () => {
  it('only scans the lease table, and checks for older tables once a minute', async () => {
    const { readRows, passes, reads } = await opened({ isOlder: false });
    expect(await readRows()).toEqual({
      workers: [],
      lock: null,
      assigns: false,
      hasHistory: false,
    });
    for (let second = 0; second < 150; second += 1) {
      passes(1_000);
      await readRows();
    }
    expect(reads()).toEqual(['detect-layout', 'detect-layout', 'detect-layout']);
  });
});

describe('KCL rows in the lease table, as since 3.5', () => {
  it('show which workers are alive, who is the leader, and that leases can be assigned', async () => {
    const { readRows, tables } = await opened({
      isOlder: false,
      leases: 'kcl351-3workers-lease.json',
    });
    expect(await readRows()).toMatchObject({
      workers: [
        { workerId: 'A', lastUpdateSeconds: 1_795_191_583 },
        { workerId: 'B', lastUpdateSeconds: 1_795_191_565 },
        { workerId: 'C', lastUpdateSeconds: 1_795_191_572 },
      ],
      lock: {
        ownerName: 'A',
        recordVersionNumber: '29d4e1a0-4500-40f1-a422-3632d785c4f4',
        leaseDurationMs: 120_000,
        released: false,
      },
      assigns: true,
      hasHistory: true,
    });
    expect(tables.marksEntityType()).toBe(true);
  });

  it('are deleted if they belong to a dead worker and are unchanged', async () => {
    const { readRows, tables } = await opened({
      isOlder: false,
      leases: 'kcl351-3workers-lease.json',
    });
    await tables.fleet.forgetWorker({ workerId: 'A', lastUpdateSeconds: 1_795_191_582 });
    await tables.fleet.forgetWorker({ workerId: 'B', lastUpdateSeconds: 1_795_191_565 });
    expect((await readRows()).workers.map(({ workerId }) => workerId)).toEqual(['A', 'C']);
  });

  it('show that 3.x in 2.x mode cannot be assigned leases', async () => {
    const { readRows } = await opened({ isOlder: false, leases: 'kcl351-compat2x-lease.json' });
    expect(await readRows()).toMatchObject({ assigns: false, lock: null, hasHistory: true });
  });

  it('include a lock that can be taken, renewed and released if it is unchanged', async () => {
    const { readRows, tables } = await opened({ isOlder: false });
    const { fleet } = tables;
    const taken = await fleet.takeLock('me', null);
    if (!taken.ok || taken.value === null) throw new Error('not taken');
    expect(await fleet.takeLock('other', null)).toEqual({ ok: true, value: null });
    expect((await readRows()).lock).toEqual(taken.value);
    const renewed = await fleet.renewLock(taken.value);
    if (!renewed.ok || renewed.value === null) throw new Error('not renewed');
    expect(await fleet.renewLock(taken.value)).toEqual({ ok: true, value: null });
    expect(await fleet.releaseLock(taken.value)).toEqual({ ok: true, value: null });
    expect((await readRows()).lock).toEqual(renewed.value);
    await fleet.releaseLock(renewed.value);
    expect((await readRows()).lock).toBeNull();
  });
});

describe('KCL rows in three tables, as until 3.4', () => {
  it('are read every 20 s, and written to the tables that KCL reads', async () => {
    const { readRows, passes, reads, tables } = await opened({ isOlder: true });
    expect(await readRows()).toMatchObject({
      workers: [{ workerId: 'A', lastUpdateSeconds: 1_795_190_792 }],
      lock: {
        ownerName: 'A',
        recordVersionNumber: '91ac978c-9c34-4b3b-8ebb-597a0b9ab23c',
        leaseDurationMs: 120_000,
        released: false,
      },
      assigns: true,
      hasHistory: true,
    });
    expect(tables.marksEntityType()).toBe(false);
    await tables.fleet.saveMetrics('B');
    for (let second = 0; second < 19; second += 1) {
      passes(1_000);
      expect((await readRows()).workers).toHaveLength(1);
    }
    expect(reads().filter((operation) => operation !== 'detect-layout')).toHaveLength(2);
    passes(1_000);
    expect((await readRows()).workers).toMatchObject([
      { workerId: 'A', lastUpdateSeconds: 1_795_190_792 },
      { workerId: 'B', lastUpdateSeconds: nowMs / 1_000 },
    ]);
    await tables.fleet.removeMetrics('B');
    passes(20_000);
    expect((await readRows()).workers).toHaveLength(1);
  });
});

async function opened({ isOlder, leases }: { isOlder: boolean; leases?: string }) {
  const application = newName();
  const create = async (tableName: string, keyName: string, file: string | null) => {
    await ensureTable(dynamodb, { ...leaseTableSchema(tableName), keyName, index: null });
    for (const Item of file === null ? [] : readGoldenRows(file)) {
      await dynamodb.client.send(new PutItemCommand({ TableName: tableName, Item: { ...Item } }));
    }
  };
  await create(application, 'leaseKey', leases ?? null);
  if (isOlder) {
    await create(`${application}-CoordinatorState`, 'key', 'kcl342-CoordinatorState.json');
    await create(`${application}-WorkerMetricStats`, 'wid', 'kcl342-WorkerMetricStats.json');
  }
  calls = [];
  let monotonicMs = 0;
  const tables = await openKclTables({
    dynamodb,
    application,
    time: { nowMs: () => nowMs, monotonicMs: () => monotonicMs },
    failed: (reason) => {
      throw new Error(reason);
    },
  });
  const table = openLeaseTable(dynamodb, { tableName: application });
  return {
    tables,
    readRows: async () => {
      const view = await table.scan();
      if (view.kind !== 'read') throw new Error(view.kind);
      return tables.rows(view);
    },
    passes: (ms: number) => {
      monotonicMs += ms;
    },
    /** Reads other than scans of the lease table. */
    reads: () =>
      calls
        .filter(({ access, operation }) => access !== 'write' && operation !== 'scan-leases')
        .map(({ operation }) => operation),
  };
}
