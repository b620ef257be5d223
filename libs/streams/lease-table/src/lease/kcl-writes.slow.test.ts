/**
 * Sends the requests of KCL 3.5.1 and our own writes to rows with the same content, in a real
 * dynalite. Afterwards, the rows must be the same.
 */
import { PutItemCommand, UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import type { Lease } from '@windlass/stream-model';
import { describe, expect, it } from 'vitest';
import type { DynamodbRow } from '../client/failures.ts';
import { unwrapDecoded } from '../rows/attributes.ts';
import { updateRow } from '../rows/row-store.ts';
import { kclRequest } from '../testing/golden.ts';
import { newLeaseTable, putRow, rawRow, testServer } from '../testing/harness.ts';
import { decodeLease } from './codec.ts';
import { type LeaseTable, openLeaseTable } from './lease-table.ts';
import { setChildrenUpdate } from './lease-updates.ts';

const server = testServer();

/** Other attributes that a row can have. */
const common: DynamodbRow = {
  checkpoint: { S: '100' },
  checkpointSubSequenceNumber: { N: '2' },
  ownerSwitchesSinceCheckpoint: { N: '3' },
  entityType: { S: 'LEASE' },
  futureAttribute: { M: { deep: { N: '1' } } },
};

type Update = {
  readonly Key: { readonly leaseKey: { readonly S: string } };
  readonly AttributeUpdates: Readonly<Record<string, { readonly Value?: { readonly S?: string } }>>;
  readonly Expected: Readonly<Record<string, { readonly Value?: { readonly S?: string } }>>;
};

type Case = {
  readonly kind: string;
  /** In addition to `common`, so that KCL's condition is true. */
  readonly row: DynamodbRow;
  readonly ours: (table: LeaseTable, lease: Lease, request: Update) => Promise<{ kind: string }>;
};

const cases: readonly Case[] = [
  {
    kind: 'Update leaseCounter:PUT IF checkpointOwner:absent,leaseCounter=',
    row: { leaseOwner: { S: 'A' }, leaseCounter: { N: '1' } },
    ours: (table, lease) => table.renew(lease),
  },
  {
    kind: 'Update leaseCounter:PUT,throughputKBps:PUT IF checkpointOwner:absent,leaseCounter=',
    row: { leaseOwner: { S: 'A' }, leaseCounter: { N: '6' }, throughputKBps: { N: '1' } },
    ours: (table, lease) => table.renew(lease, { throughputKBps: 5.72712 }),
  },
  {
    kind: 'Update leaseCounter:PUT,throughputKBps:PUT IF leaseCounter=',
    row: { leaseOwner: { S: 'B' }, checkpointOwner: { S: 'A' }, leaseCounter: { N: '41' } },
    ours: (table, lease) => table.renewDuringHandover(lease, { throughputKBps: 3.287409 }),
  },
  {
    kind: 'Update checkpoint:PUT,checkpointSubSequenceNumber:PUT,endingHashKey:PUT,leaseCounter:PUT,ownerSwitchesSinceCheckpoint:PUT,pendingCheckpoint:DELETE,pendingCheckpointState:DELETE,pendingCheckpointSubSequenceNumber:DELETE,startingHashKey:PUT IF leaseCounter=',
    row: {
      leaseOwner: { S: 'A' },
      leaseCounter: { N: '4' },
      pendingCheckpoint: { S: '101' },
      pendingCheckpointSubSequenceNumber: { N: '1' },
      pendingCheckpointState: { B: Uint8Array.of(7) },
      startingHashKey: { S: '170141183460469231731687303715884105727' },
      endingHashKey: { S: '340282366920938463463374607431768211455' },
    },
    ours: (table, lease, { AttributeUpdates }) => {
      const sequenceNumber = AttributeUpdates['checkpoint']?.Value?.S ?? '';
      return table.checkpoint(lease, { sequenceNumber, subSequenceNumber: 0 });
    },
  },
  {
    kind: 'Update checkpointOwner:DELETE,leaseCounter:ADD,leaseOwner:PUT IF checkpointOwner:absent,leaseKey=,leaseOwner:absent',
    row: { leaseCounter: { N: '0' } },
    ours: (table, lease) => table.take(lease, 'A'),
  },
  {
    kind: 'Update checkpointOwner:DELETE,leaseCounter:ADD,leaseOwner:PUT,ownerSwitchesSinceCheckpoint:ADD IF checkpointOwner:absent,leaseKey=,leaseOwner=',
    row: { leaseOwner: { S: 'A' }, leaseCounter: { N: '9' } },
    ours: (table, lease) => table.take(lease, 'B'),
  },
  {
    kind: 'Update checkpointOwner:DELETE,leaseCounter:PUT,leaseOwner:PUT IF leaseCounter=',
    row: { leaseCounter: { N: '0' } },
    ours: (table, lease) => table.take(lease, 'A'),
  },
  {
    kind: 'Update checkpointOwner:DELETE,leaseCounter:ADD,leaseOwner:PUT IF checkpointOwner=,leaseKey=,leaseOwner=',
    row: { leaseOwner: { S: 'B' }, checkpointOwner: { S: 'A' }, leaseCounter: { N: '12' } },
    ours: (table, lease) => table.completeHandover(lease),
  },
  {
    kind: 'Update childShardIds:PUT IF leaseKey=',
    row: { leaseOwner: { S: 'A' }, leaseCounter: { N: '9' } },
    ours: (table, lease) => {
      const update = setChildrenUpdate(['shardId-000000000003', 'shardId-000000000002']);
      const address = { tableName: table.tableName, keyName: 'leaseKey', key: lease.leaseKey };
      return updateRow(server.dynamodb(), 'test', address, update);
    },
  },
];

async function setUp(row: DynamodbRow) {
  const [theirs, ours] = [
    await newLeaseTable(server.dynamodb()),
    await newLeaseTable(server.dynamodb()),
  ];
  for (const { tableName } of [theirs, ours]) await putRow(server.dynamodb(), tableName, row);
  return { theirs, ours };
}

describe('our write has the same effect as the KCL write', () => {
  it.each(cases)('$kind', async ({ kind, row, ours: write }) => {
    const request = kclRequest('UpdateItem', kind).request as unknown as Update;
    const leaseKey = request.Key.leaseKey.S;
    const before = { ...common, ...row, leaseKey: { S: leaseKey } };
    const { theirs, ours } = await setUp(before);
    await server.dynamodb().client.send(
      new UpdateItemCommand({
        ...(request as object),
        Key: request.Key,
        TableName: theirs.tableName,
      }),
    );
    expect(await write(ours, unwrapDecoded(decodeLease(before)), request)).toMatchObject({
      kind: 'done',
    });
    const expected = await rawRow(server.dynamodb(), theirs.tableName, leaseKey);
    expect(expected).not.toEqual(before);
    expect(await rawRow(server.dynamodb(), ours.tableName, leaseKey)).toEqual(expected);
  });

  it.each([
    ['Put LEASE IF leaseKey:absent', true],
    ['Put checkpoint IF leaseKey:absent', false],
  ])('%s', async (kind, marksEntityType) => {
    const { request } = kclRequest('PutItem', kind);
    const item = request.Item ?? {};
    const theirs = await newLeaseTable(server.dynamodb());
    await server
      .dynamodb()
      .client.send(new PutItemCommand({ ...request, Item: item, TableName: theirs.tableName }));
    const { tableName } = await newLeaseTable(server.dynamodb());
    const ours = openLeaseTable(server.dynamodb(), {
      tableName,
      marksEntityType: () => marksEntityType,
    });
    const lease = unwrapDecoded(decodeLease(item));
    const inserted = await ours.insert({
      leaseKey: lease.leaseKey,
      checkpoint: lease.checkpoint,
      parentShardIds: lease.parentShardIds,
      startingHashKey: lease.startingHashKey ?? '',
      endingHashKey: lease.endingHashKey ?? '',
    });
    expect(inserted).toEqual({ kind: 'done', lease });
    const row = await rawRow(server.dynamodb(), theirs.tableName, lease.leaseKey);
    expect(await rawRow(server.dynamodb(), tableName, lease.leaseKey)).toEqual(row);
  });
});
