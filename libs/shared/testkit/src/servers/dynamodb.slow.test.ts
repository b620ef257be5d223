import { describe, expect, it } from 'vitest';
import { eventually } from '../eventually.ts';
import { ownServer } from '../run/own-server.ts';
import { startDynamodb } from './dynamodb.ts';

/** Sends one request. Its signature isn't valid, because dynalite only checks the format. */
async function send(url: string, operation: string, body: object): Promise<unknown> {
  const response = await fetch(url, {
    method: 'POST',
    headers: {
      'content-type': 'application/x-amz-json-1.0',
      'x-amz-target': `DynamoDB_20120810.${operation}`,
      'x-amz-date': '20260101T000000Z',
      authorization: 'AWS4-HMAC-SHA256 Credential=test, Signature=test, SignedHeaders=host',
    },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(30_000),
  });
  return response.json();
}

const table = {
  TableName: 'kept',
  AttributeDefinitions: [{ AttributeName: 'id', AttributeType: 'S' }],
  KeySchema: [{ AttributeName: 'id', KeyType: 'HASH' }],
  BillingMode: 'PAY_PER_REQUEST',
};
const row = { id: { S: 'a' }, n: { N: '7' } };

describe('startDynamodb', () => {
  it('keeps tables and rows after a crash and a restart on the same port', async () => {
    const own = await ownServer(startDynamodb, {});
    const { url, port, process: server } = own.current();
    await send(url, 'CreateTable', table);
    // Even without a delay, a new table is CREATING for a moment, and rejects writes.
    await eventually(async () => {
      expect(await send(url, 'PutItem', { TableName: 'kept', Item: row })).toEqual({});
    });
    expect(await server.kill()).toEqual({ code: null, signal: 'SIGKILL' });
    await expect(send(url, 'ListTables', {})).rejects.toThrow(/fetch failed/);
    const again = await own.restart();
    expect(again).toMatchObject({ url, port });
    expect(await send(url, 'GetItem', { TableName: 'kept', Key: { id: row.id } })).toEqual({
      Item: row,
    });
    await own.drop();
  });

  it('loses its data at a restart if it is in memory', async () => {
    const own = await ownServer(startDynamodb, { inMemory: true });
    await send(own.current().url, 'CreateTable', table);
    const { url } = await own.restart();
    expect(await send(url, 'ListTables', {})).toEqual({ TableNames: [] });
    await own.drop();
  });

  it('reports that its port is in use', async () => {
    const own = await ownServer(startDynamodb, { inMemory: true });
    const second = ownServer(startDynamodb, { inMemory: true, port: own.current().port });
    await expect(second).rejects.toThrow(/address already in use/);
    await own.drop();
  });
});
