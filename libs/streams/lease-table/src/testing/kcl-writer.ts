/** Writes to a lease table like a worker of KCL 3.5, with recorded requests of a real one. */
import { PutItemCommand, UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import type { Lease } from '@windlass/stream-model';
import type { Dynamodb } from '../client/dynamodb.ts';
import { decodeLease } from '../lease/codec.ts';
import { type KclRequest, kclRequest } from './golden.ts';

type Key = Pick<Lease, 'leaseKey' | 'owner'>;

export type KclWriter = {
  /** Writes the row that indicates that no migration from 2.x to 3.x is in progress. */
  readonly arrive: () => Promise<void>;
  /** Writes its metrics: alive now. */
  readonly report: (nowMs: number) => Promise<void>;
  /** Takes the leader lock, which must be free. */
  readonly lead: () => Promise<void>;
  /** As the leader, requests a handover. The owner's next renewal fails with the returned row. */
  readonly requestHandover: (lease: Key, nextOwner: string) => Promise<Lease>;
  /** Renews its own lease: counter + 1. */
  readonly renew: (lease: Pick<Lease, 'counter' | 'leaseKey'>) => Promise<Lease>;
};

export function kclWriter(dynamodb: Dynamodb, tableName: string, worker: string): KclWriter {
  const put = async (kind: string, more: Readonly<Record<string, { readonly S: string }>> = {}) => {
    const { request } = kclRequest('PutItem', kind);
    const Item = { ...request.Item, ...more };
    await dynamodb.client.send(new PutItemCommand({ ...request, TableName: tableName, Item }));
  };
  const update = async (kind: string, leaseKey: string, change: Partial<Change>) => {
    const { request } = kclRequest('UpdateItem', kind);
    const Key = { leaseKey: { S: leaseKey } };
    const command = { ...request, TableName: tableName, Key, ReturnValues: 'ALL_NEW' as const };
    const { Attributes = {} } = await dynamodb.client.send(
      new UpdateItemCommand({ ...command, ...change }),
    );
    return Attributes;
  };
  const written = async (kind: string, leaseKey: string, change: Partial<Change>) => {
    const lease = decodeLease(await update(kind, leaseKey, change));
    if (!lease.ok) throw new Error(JSON.stringify(lease.error));
    return lease.value;
  };
  return {
    arrive: () => put('Put CLIENT_VERSION_MIGRATION IF leaseKey:absent', { mb: { S: worker } }),
    report: async (nowMs) => {
      const kind = 'Update SET #AMZN_MAPPED_opr  IF';
      const now = { N: String(Math.floor(nowMs / 1_000)) };
      await update(kind, worker, {
        ExpressionAttributeValues: {
          ...getAttributeValues(kclRequest('UpdateItem', kind)),
          ':AMZN_MAPPED_opr': { M: {} },
          ':AMZN_MAPPED_sts': { M: {} },
          ':AMZN_MAPPED_lut': now,
          ':AMZN_MAPPED_slu': now,
        },
      });
    },
    lead: () => put('Put LEADER IF', { ownerName: { S: worker } }),
    requestHandover: ({ leaseKey, owner }, nextOwner) =>
      written(
        'Update checkpointOwner:PUT,leaseOwner:PUT IF checkpointOwner:absent,leaseKey=,leaseOwner=',
        leaseKey,
        {
          AttributeUpdates: {
            checkpointOwner: { Value: { S: owner ?? '' }, Action: 'PUT' },
            leaseOwner: { Value: { S: nextOwner }, Action: 'PUT' },
          },
          Expected: {
            checkpointOwner: { Exists: false },
            leaseKey: { Value: { S: leaseKey }, Exists: true },
            leaseOwner: { Value: { S: owner ?? '' } },
          },
        },
      ),
    renew: ({ counter, leaseKey }) =>
      written('Update leaseCounter:PUT IF checkpointOwner:absent,leaseCounter=', leaseKey, {
        AttributeUpdates: { leaseCounter: { Value: { N: String(counter + 1) }, Action: 'PUT' } },
        Expected: {
          checkpointOwner: { Exists: false },
          leaseCounter: { Value: { N: String(counter) } },
        },
      }),
  };
}

type Change = Pick<
  ConstructorParameters<typeof UpdateItemCommand>[0],
  'AttributeUpdates' | 'Expected' | 'ExpressionAttributeValues'
>;

function getAttributeValues({ request }: KclRequest): object {
  const values = request['ExpressionAttributeValues'];
  return typeof values === 'object' && values !== null ? values : {};
}
