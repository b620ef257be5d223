/** KCL's leader lock and worker metrics, with a real dynalite. */
import { DeleteItemCommand, PutItemCommand, UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import { openLeaseTable } from '../lease/lease-table.ts';
import { leaseTableSchema } from '../tables/schemas.ts';
import { kclRequest, readGoldenRows } from '../testing/golden.ts';
import { newName, newTable, putRow, rawRow, testServer } from '../testing/harness.ts';
import { scanCoordinatorState } from './coordinator-state.ts';
import { buildKclLayout, detectKclLayout, type KclLayout, type KclLocation } from './layout.ts';
import { openLeaderLock } from './leader-lock.ts';
import { removeWorkerMetrics, scanWorkerMetrics, writeWorkerMetrics } from './worker-metrics.ts';

const server = testServer();

async function createLocation(keyName = 'leaseKey', marksEntityType = true): Promise<KclLocation> {
  const tableName = newName();
  await newTable(server.dynamodb(), { tableName, keyName, index: null });
  return { tableName, keyName, marksEntityType };
}

async function olderTables(): Promise<string> {
  const application = newName();
  await newTable(server.dynamodb(), leaseTableSchema(application));
  const { leaderLocations, metricsLocation } = buildKclLayout(application, 'none');
  for (const { tableName, keyName } of [...leaderLocations, metricsLocation]) {
    await newTable(server.dynamodb(), { tableName, keyName, index: null });
  }
  return application;
}

async function layoutNow(application: string): Promise<KclLayout> {
  const result = await detectKclLayout(server.dynamodb(), application);
  if (result.kind !== 'detected') throw new Error(result.kind);
  return result.layout;
}

describe('the leader lock', () => {
  const seen = null;
  const leaseDurationMs = 120_000;

  it.each([
    ['Put LEADER IF', 'leaseKey', true],
    ['Put key IF', 'key', false],
  ])('is taken and renewed as KCL does: %s', async (kind, keyName, marksEntityType) => {
    const [theirs, ours] = [
      await createLocation(keyName, marksEntityType),
      await createLocation(keyName, marksEntityType),
    ];
    const { request } = kclRequest('PutItem', kind);
    const put = new PutItemCommand({
      ...request,
      Item: request.Item ?? {},
      TableName: theirs.tableName,
    });
    await server.dynamodb().client.send(put);
    const versions = [request.Item?.['recordVersionNumber']?.S ?? '', 'next'];
    const lock = openLeaderLock(server.dynamodb(), ours, () => versions.shift() ?? 'spent');
    const taken = await lock.take({ ownerName: 'A', leaseDurationMs, seen });
    const compare = async () => {
      const expected = await rawRow(server.dynamodb(), theirs.tableName, 'Leader', keyName);
      expect(await rawRow(server.dynamodb(), ours.tableName, 'Leader', keyName)).toEqual(expected);
    };
    await compare();
    if (taken.kind !== 'done') throw new Error(taken.kind);
    const update = kclRequest('UpdateItem', 'Update SET #ld  IF').request;
    await server.dynamodb().client.send(
      new UpdateItemCommand({
        ...update,
        TableName: theirs.tableName,
        Key: { [keyName]: { S: 'Leader' } },
        ExpressionAttributeNames: {
          '#on': 'ownerName',
          '#rvn': 'recordVersionNumber',
          '#ld': 'leaseDuration',
          '#pk': keyName,
        },
        ExpressionAttributeValues: {
          ':newRvn': { S: 'next' },
          ':ld': { S: '120000' },
          ':on': { S: 'A' },
          ':rvn': { S: taken.value.recordVersionNumber },
        },
      }),
    );
    expect(await lock.renew(taken.value)).toMatchObject({ kind: 'done' });
    await compare();
  });

  it('goes to one of 20 workers, and the others see who has it', async () => {
    const at = await createLocation();
    const results = await Promise.all(
      Array.from({ length: 20 }, (_, index) =>
        openLeaderLock(server.dynamodb(), at).take({
          ownerName: `${index}`,
          leaseDurationMs,
          seen,
        }),
      ),
    );
    const winners = results.flatMap((result) => (result.kind === 'done' ? [result.value] : []));
    expect(winners).toHaveLength(1);
    const losers = results.filter(({ kind }) => kind === 'conflict');
    expect(losers).toHaveLength(19);
    for (const loser of losers) expect(loser).toMatchObject({ current: winners[0] });
  });

  it('cannot be taken after a renewal, and cannot be renewed after it was lost', async () => {
    const at = await createLocation();
    const lock = openLeaderLock(server.dynamodb(), at);
    const first = await lock.take({ ownerName: 'A', leaseDurationMs, seen });
    if (first.kind !== 'done') throw new Error(first.kind);
    const renewed = await lock.renew(first.value);
    if (renewed.kind !== 'done') throw new Error(renewed.kind);
    const late = await lock.take({ ownerName: 'B', leaseDurationMs, seen: first.value });
    expect(late).toEqual({ kind: 'conflict', current: renewed.value });
    const taken = await lock.take({ ownerName: 'B', leaseDurationMs, seen: renewed.value });
    if (taken.kind !== 'done') throw new Error(taken.kind);
    expect(await lock.renew(renewed.value)).toEqual({ kind: 'conflict', current: taken.value });
    expect(await lock.release(renewed.value)).toEqual({ kind: 'conflict', current: taken.value });
    expect(await lock.release(taken.value)).toEqual({ kind: 'done' });
    expect(await rawRow(server.dynamodb(), at.tableName, 'Leader')).toBeNull();
  });

  it('can be released by a recorded KCL request', async () => {
    const at = await createLocation();
    const { request } = kclRequest('DeleteItem', 'DeleteItem IF');
    const values = request['ExpressionAttributeValues'] as { ':rvn': { S: string } };
    const ours = openLeaderLock(server.dynamodb(), at, () => values[':rvn'].S);
    await ours.take({ ownerName: 'A', leaseDurationMs, seen });
    const Key = { leaseKey: { S: 'Leader' } };
    await server
      .dynamodb()
      .client.send(new DeleteItemCommand({ ...request, Key, TableName: at.tableName }));
    expect(await rawRow(server.dynamodb(), at.tableName, 'Leader')).toBeNull();
  });
});

describe('worker metrics', () => {
  it('are the same as those of a KCL worker without metrics', async () => {
    const layout = buildKclLayout(newName(), 'complete');
    const theirs = await createLocation();
    await newTable(server.dynamodb(), leaseTableSchema(layout.metricsLocation.tableName));
    const { request } = kclRequest('UpdateItem', 'Update SET #AMZN_MAPPED_opr  IF');
    const values = request['ExpressionAttributeValues'] as object;
    await server.dynamodb().client.send(
      new UpdateItemCommand({
        ...request,
        TableName: theirs.tableName,
        Key: { leaseKey: { S: 'A' } },
        ExpressionAttributeValues: {
          ...values,
          ':AMZN_MAPPED_opr': { M: {} },
          ':AMZN_MAPPED_sts': { M: {} },
        },
      }),
    );
    const nowMs = 1_795_190_683_999;
    const written = await writeWorkerMetrics(server.dynamodb(), layout, { workerId: 'A', nowMs });
    expect(written).toEqual({ kind: 'done' });
    const { tableName } = layout.metricsLocation;
    const expected = await rawRow(server.dynamodb(), theirs.tableName, 'A');
    expect(await rawRow(server.dynamodb(), tableName, 'A')).toEqual(expected);
    const view = await openLeaseTable(server.dynamodb(), { tableName }).scan();
    expect(view).toMatchObject({
      leases: [],
      workerMetrics: [{ workerId: 'A', lastUpdateSeconds: 1_795_190_683 }],
    });
    await removeWorkerMetrics(server.dynamodb(), layout, 'A');
    expect(await rawRow(server.dynamodb(), tableName, 'A')).toBeNull();
  });

  it('go to the older table as in 3.4, without the flag that lets KCL migrate', async () => {
    const layout = await layoutNow(await olderTables());
    const nowMs = 1_795_190_792_000;
    await writeWorkerMetrics(server.dynamodb(), layout, { workerId: 'A', nowMs });
    const row = await rawRow(server.dynamodb(), layout.metricsLocation.tableName, 'A', 'wid');
    expect([row]).toEqual(readGoldenRows('kcl342-WorkerMetricStats.json'));
    expect(await scanWorkerMetrics(server.dynamodb(), layout)).toMatchObject({
      workers: [{ workerId: 'A', supportCode: null }],
      problems: [],
    });
  });
});

describe('detectKclLayout', () => {
  it('finds a single table if there are no others', async () => {
    const application = newName();
    await newTable(server.dynamodb(), leaseTableSchema(application));
    expect(await layoutNow(application)).toEqual(buildKclLayout(application, 'complete'));
  });

  it.each([
    ['kcl342-CoordinatorState.json', 'none'],
    ['kcl351-on-342-tables-CoordinatorState.json', 'init'],
  ] as const)('finds the older tables of %s', async (file, step) => {
    const application = await olderTables();
    for (const row of readGoldenRows(file)) {
      await putRow(server.dynamodb(), `${application}-CoordinatorState`, row);
    }
    expect(await layoutNow(application)).toEqual(buildKclLayout(application, step));
  });

  it('follows the migration, no matter which table has its row', async () => {
    const application = await olderTables();
    const older = (status: string) =>
      putRow(server.dynamodb(), `${application}-CoordinatorState`, {
        key: { S: 'TableMigration3.5' },
        tm: { S: `TABLE_MIGRATION_STATUS_${status}` },
      });
    await older('PENDING');
    expect(await layoutNow(application)).toEqual(buildKclLayout(application, 'pending'));
    await putRow(server.dynamodb(), application, {
      leaseKey: { S: 'TableMigration3.5' },
      entityType: { S: 'TABLE_MIGRATION' },
      tm: { S: 'TABLE_MIGRATION_STATUS_COMPLETE' },
    });
    expect(await layoutNow(application)).toEqual(buildKclLayout(application, 'complete'));
  });
});

describe('scanCoordinatorState', () => {
  it('returns the leader and the client version of KCL 3.4', async () => {
    const application = await olderTables();
    const [at] = buildKclLayout(application, 'none').leaderLocations;
    if (at === undefined) throw new Error('no location');
    const noLeader = { leader: null, kclClientVersion: null, problems: [] };
    expect(await scanCoordinatorState(server.dynamodb(), at)).toEqual({
      kind: 'read',
      ...noLeader,
    });
    for (const row of readGoldenRows('kcl342-CoordinatorState.json')) {
      await putRow(server.dynamodb(), at.tableName, row);
    }
    expect(await scanCoordinatorState(server.dynamodb(), at)).toMatchObject({
      leader: { ownerName: 'A', leaseDurationMs: 120_000, released: false },
      kclClientVersion: 'CLIENT_VERSION_3X',
      problems: [],
    });
  });
});
