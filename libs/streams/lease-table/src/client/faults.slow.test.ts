/** Lost responses, throttling and rejected calls between the client and a real dynalite. */
import type { UpdateItemInput } from '@aws-sdk/client-dynamodb';
import { type Fault, startFaultProxy } from '@windlass/kinesis/testing/fault-proxy';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type LeaseTable, openLeaseTable } from '../lease/lease-table.ts';
import { ensureTable } from '../tables/ensure-table.ts';
import { leaseTableSchema } from '../tables/schemas.ts';
import {
  connectTo,
  done,
  endPlan,
  leaseIn,
  newLease,
  newLeaseTable,
  testCredentials,
  testServer,
} from '../testing/harness.ts';
import { kclWriter } from '../testing/kcl-writer.ts';
import type { CallReport } from './calls.ts';
import { connectDynamodb, type DynamodbOptions } from './dynamodb.ts';

const server = testServer();
const lost: Fault = { kind: 'lose-response' };
const throttled = rejection('ProvisionedThroughputExceededException');
/** Longer than any test. */
const hang: Fault = { kind: 'hold', ms: 3_600_000 };

async function setUp(options: Pick<DynamodbOptions, 'attemptDeadlineMs'> = {}) {
  const direct = await newLeaseTable(server.dynamodb());
  const proxy = await startFaultProxy(server.url());
  /** One for each of the next calls; null lets a call pass. After that, all calls pass. */
  const faults: (Fault | null)[] = [];
  proxy.setRule(() => faults.shift() ?? null);
  const reports: CallReport[] = [];
  const dynamodb = connectTo(proxy.url, {
    retry: { initialMs: 1, maxMs: 5 },
    ...options,
    onCall: (report) => reports.push(report),
  });
  onTestFinished(async () => {
    dynamodb.close();
    await proxy.close();
  });
  const lease = await done(direct.take(await done(direct.insert(newLease('s'))), 'me'));
  const table = openLeaseTable(dynamodb, { tableName: direct.tableName });
  return { direct, dynamodb, table, lease, proxy, faults, reports };
}

describe('the fields of a response', () => {
  it.each([
    ['Attributes', undefined],
    ['ConsumedCapacity', undefined],
    ['ConsumedCapacity.CapacityUnits', undefined],
    ['Count', undefined],
    ['LastEvaluatedKey', undefined],
    ['LastEvaluatedKey', {}],
    ['Table', undefined],
    ['Table.CreationDateTime', undefined],
    ['Table.KeySchema', undefined],
    ['Table.KeySchema.AttributeName', undefined],
    ['Table.TableStatus', undefined],
    ['Table.TableStatus', 'REPLICATION_NOT_AUTHORIZED'],
  ])('may have %s = %j', async (path, value) => {
    const { dynamodb, table, lease, proxy } = await setUp();
    proxy.setRule(() => ({ kind: 'replace', fields: { [path]: value } }));
    const ensured = await ensureTable(dynamodb, leaseTableSchema(table.tableName));
    expect(ensured).toMatchObject({ kind: 'ready', created: false });
    const renewed = await done(table.renew(lease));
    expect(await leaseIn(table, 's')).toEqual(renewed);
    expect(await table.renew(lease)).toEqual({ kind: 'conflict', current: renewed });
  });

  it('may only lack Items if the table is empty', async () => {
    const { dynamodb, table, proxy } = await setUp();
    proxy.setRule(() => ({ kind: 'replace', fields: { Items: undefined } }));
    await expect(table.scan()).rejects.toThrow('Items');
    expect(await (await newLeaseTable(dynamodb)).scan()).toMatchObject({ leases: [] });
  });

  it("don't turn a conflict into a success if Item is missing", async () => {
    const { direct, table, lease, proxy } = await setUp();
    await done(direct.take(lease, 'other'));
    proxy.setRule(() => ({ kind: 'replace', fields: { Item: undefined } }));
    expect(await table.renew(lease)).toEqual({ kind: 'conflict', current: null });
  });
});

describe('a lost response', () => {
  it('causes no conflict if the write succeeded', async () => {
    const { table, lease, faults } = await setUp();
    faults.push(lost);
    const renewed = await done(table.renew(lease));
    expect(renewed).toMatchObject({ counter: lease.counter + 1 });
    faults.push(lost);
    const at = { sequenceNumber: '7', subSequenceNumber: 1 };
    const checkpointed = await done(table.checkpoint(renewed, at));
    expect(checkpointed).toMatchObject({ checkpoint: at });
    faults.push(lost);
    const to = { nextOwner: 'next', checkpoint: at };
    const handed = await table.handOver(checkpointed, to);
    expect(handed).toMatchObject({ kind: 'done', lease: { owner: 'next' } });
  });

  it('causes no conflict after a completed handover or a deletion', async () => {
    const { direct, table, lease, faults } = await setUp();
    const during = await createKclLeader(table).requestHandover(lease, 'next');
    faults.push(lost);
    const completed = await done(table.completeHandover(during));
    expect(completed).toMatchObject({ counter: lease.counter + 1, owner: 'next' });
    const finished = await done(direct.finishShard(completed, { childShardIds: [], leases: [] }));
    faults.push(lost);
    expect(await table.delete(finished)).toEqual({ kind: 'done' });
  });

  it('is reported along with the conflict if the write lost a race', async () => {
    const { direct, table, lease, faults } = await setUp();
    const other = await direct.take(lease, 'other');
    faults.push(lost);
    const rejected = await table.renew(lease);
    const current = other.kind === 'done' && other.lease;
    expect(rejected).toEqual({ kind: 'conflict', current, mayHaveHappened: true });
  });
});

describe('finishShard', () => {
  it('inserts the children, saves their IDs, writes SHARD_END, and stops if a step fails', async () => {
    const { table, lease, proxy, faults } = await setUp();
    const children = [newLease('c1'), newLease('c2')];
    const steps = (from: number) =>
      proxy.calls
        .slice(from)
        .filter(({ action }) => action === 'UpdateItem')
        .map(({ body }) => {
          const { Key, ExpressionAttributeValues: values } = body as Partial<UpdateItemInput>;
          return [
            Key?.['leaseKey']?.S,
            values?.[':childShardIds']?.SS ?? values?.[':checkpoint']?.S,
          ];
        });
    faults.push(null, null, rejection('AccessDeniedException'));
    expect(await table.finishShard(lease, endPlan(children))).toMatchObject({
      kind: 'access-denied',
    });
    const begun = [
      ['c1', 'TRIM_HORIZON'],
      ['c2', 'TRIM_HORIZON'],
      ['s', ['c1', 'c2']],
    ];
    expect(steps(0)).toEqual(begun);
    expect(await leaseIn(table, 's')).toEqual(lease);
    const callsBefore = proxy.calls.length;
    expect(await table.finishShard(lease, endPlan(children))).toMatchObject({ kind: 'done' });
    expect(steps(callsBefore)).toEqual([...begun, ['s', 'SHARD_END']]);
  });
});

describe('throttling', () => {
  it('is retried and counted', async () => {
    const { table, lease, proxy, faults, reports } = await setUp();
    faults.push(throttled, throttled);
    expect(await table.renew(lease)).toMatchObject({ kind: 'done' });
    expect(proxy.calls).toHaveLength(3);
    const attempts = ['throttled', 'throttled', 'done'];
    expect(reports).toMatchObject([
      { operation: 'renew', access: 'write', outcome: 'done', attempts, units: 1 },
    ]);
  });

  it('is returned as a value after the configured attempts, with no SDK retries', async () => {
    const { table, lease, proxy, faults } = await setUp();
    faults.push(...Array.from({ length: 50 }, () => throttled));
    const { tableName } = table;
    expect(await table.renew(lease)).toEqual({ kind: 'throttled', tableName, attemptCount: 6 });
    expect(proxy.calls).toHaveLength(6);
  });
});

describe('other failures', () => {
  it('returns the row of a failed condition, without another read', async () => {
    const { table, lease, proxy, faults } = await setUp();
    const item = { leaseKey: { S: 's' }, leaseCounter: { N: '9' }, checkpoint: { S: '1' } };
    faults.push(rejection('ConditionalCheckFailedException', { Item: item }));
    const rejected = await table.renew(lease);
    expect(rejected).toMatchObject({ kind: 'conflict', current: { counter: 9, owner: null } });
    expect(proxy.calls).toHaveLength(1);
    expect(proxy.calls[0]?.body).toMatchObject({
      ReturnValuesOnConditionCheckFailure: 'ALL_OLD',
    });
  });

  it('reports that access was denied', async () => {
    const { table, faults } = await setUp();
    faults.push(rejection('AccessDeniedException'));
    expect(await table.scan()).toMatchObject({
      kind: 'access-denied',
      reason: 'AccessDeniedException',
    });
  });

  it('abandons a hanging request, and retries', async () => {
    // Not shorter: the next attempts have the same limit, and the machine may be busy.
    const { table, lease, faults, reports } = await setUp({ attemptDeadlineMs: 2_000 });
    faults.push(hang);
    expect(await table.renew(lease)).toMatchObject({ kind: 'done' });
    expect(reports[0]?.durationMs).toBeGreaterThanOrEqual(1_990);
  });

  it('stops as soon as its signal aborts', async () => {
    const { dynamodb, table, faults } = await setUp();
    faults.push(hang);
    const schema = leaseTableSchema(table.tableName);
    const ended = ensureTable(dynamodb, schema, { signal: AbortSignal.timeout(50) });
    await expect(ended).rejects.toMatchObject({ code: 'deadline' });
  });
});

describe('the connection', () => {
  it('is kept between calls', async () => {
    const { table, proxy } = await setUp();
    for (let each = 0; each < 20; each += 1) await table.scan();
    expect(proxy.connectionsCount()).toBe(1);
  });

  it('uses AWS_ENDPOINT_URL, like the SDK itself', async () => {
    const { direct, proxy } = await setUp();
    const before = process.env['AWS_ENDPOINT_URL'];
    process.env['AWS_ENDPOINT_URL'] = proxy.url;
    try {
      const dynamodb = connectDynamodb({ region: 'eu-west-1', credentials: testCredentials });
      const table = openLeaseTable(dynamodb, { tableName: direct.tableName });
      // dynalite ignores the region: it only knows the names of tables.
      expect(await table.scan()).toMatchObject({ kind: 'read' });
      expect(proxy.calls).not.toEqual([]);
      dynamodb.close();
    } finally {
      if (before === undefined) delete process.env['AWS_ENDPOINT_URL'];
      else process.env['AWS_ENDPOINT_URL'] = before;
    }
  });
});

function rejection(exception: string, fields: object = {}): Fault {
  return {
    kind: 'reject',
    status: 400,
    exception: `com.amazonaws.dynamodb.v20120810#${exception}`,
    fields,
  };
}

function createKclLeader({ tableName }: Pick<LeaseTable, 'tableName'>) {
  return kclWriter(server.dynamodb(), tableName, 'leader');
}
