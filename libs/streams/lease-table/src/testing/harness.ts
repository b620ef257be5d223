/** A real dynalite for each test file, with new tables for each test. */
import { randomBytes } from 'node:crypto';
import { PutItemCommand } from '@aws-sdk/client-dynamodb';
import type { Lease, NewLease, ShardEndPlan } from '@windlass/stream-model';
import { ownServer, startDynamodb } from '@windlass/testkit';
import { afterAll, beforeAll, expect } from 'vitest';
import { connectDynamodb, type Dynamodb, type DynamodbOptions } from '../client/dynamodb.ts';
import type { DynamodbRow } from '../client/failures.ts';
import { type LeaseTable, type LeaseWritten, openLeaseTable } from '../lease/lease-table.ts';
import { openMetadataTable } from '../metadata/metadata-table.ts';
import { readRow } from '../rows/row-store.ts';
import { ensureTable, type TableSchema } from '../tables/ensure-table.ts';
import { leaseTableSchema, metadataTableSchema } from '../tables/schemas.ts';
import { withSortedSets } from './rows.ts';

export const testCredentials = { accessKeyId: 'test', secretAccessKey: 'test' };

/** Long enough for a busy machine. Tests count the attempts, so none may time out. */
const responseMsMax = 60_000;

export function connectTo(endpoint: string, { retry, ...more }: DynamodbOptions = {}): Dynamodb {
  return connectDynamodb({
    region: 'us-east-1',
    credentials: testCredentials,
    endpoint,
    connectDeadlineMs: responseMsMax,
    attemptDeadlineMs: responseMsMax,
    retry: { callDeadlineMs: responseMsMax, ...retry },
    ...more,
  });
}

export type TestServer = { readonly url: () => string; readonly dynamodb: () => Dynamodb };

/** Call this at the top level of a test file. */
export function testServer(): TestServer {
  let url = '';
  let dynamodb: Dynamodb | null = null;
  let stop = async () => {};
  beforeAll(async () => {
    const own = await ownServer(startDynamodb, { inMemory: true });
    url = own.current().url;
    dynamodb = connectTo(url);
    stop = own.drop;
  });
  afterAll(async () => {
    dynamodb?.close();
    await stop();
  });
  return {
    url: () => url,
    dynamodb: () => {
      if (dynamodb === null) throw new Error('the server is started by beforeAll');
      return dynamodb;
    },
  };
}

export function newName(): string {
  return `app-${randomBytes(6).toString('hex')}`;
}

export async function newTable(dynamodb: Dynamodb, schema: TableSchema): Promise<string> {
  const result = await ensureTable(dynamodb, schema);
  expect(result).toMatchObject({ kind: 'ready', created: true });
  return schema.tableName;
}

export async function newLeaseTable(dynamodb: Dynamodb) {
  const tableName = await newTable(dynamodb, leaseTableSchema(newName()));
  return openLeaseTable(dynamodb, { tableName });
}

export async function newMetadataTable(dynamodb: Dynamodb) {
  return openMetadataTable(dynamodb, await newTable(dynamodb, metadataTableSchema(newName())));
}

export function newLease(leaseKey: string): NewLease {
  return {
    leaseKey,
    checkpoint: { sequenceNumber: 'TRIM_HORIZON', subSequenceNumber: 0 },
    parentShardIds: [],
    startingHashKey: '0',
    endingHashKey: '99',
  };
}

export function endPlan(leases: readonly NewLease[]): ShardEndPlan {
  return { leases, childShardIds: leases.map(({ leaseKey }) => leaseKey) };
}

/** The lease after a write that must succeed. */
export async function done(result: Promise<LeaseWritten>): Promise<Lease> {
  const response = await result;
  if (response.kind !== 'done') throw new Error(JSON.stringify(response));
  return response.lease;
}

/** The current lease. null if the row doesn't exist. */
export async function leaseIn(table: LeaseTable, leaseKey: string): Promise<Lease | null> {
  const view = await table.scan();
  if (view.kind !== 'read') throw new Error(view.kind);
  return view.leases.find((lease) => lease.leaseKey === leaseKey) ?? null;
}

/** Writes a row like another program. */
export async function putRow(dynamodb: Dynamodb, tableName: string, row: DynamodbRow) {
  await dynamodb.client.send(new PutItemCommand({ TableName: tableName, Item: row }));
}

/** The row as stored in the table, with sorted sets. */
export async function rawRow(
  dynamodb: Dynamodb,
  tableName: string,
  key: string,
  keyName = 'leaseKey',
): Promise<DynamodbRow | null> {
  const result = await readRow(dynamodb, 'test', { tableName, keyName, key });
  if (result.kind !== 'read') throw new Error(result.kind);
  return result.row === null ? null : withSortedSets(result.row);
}
