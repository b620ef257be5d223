/** A stand-in for Kinesis with streams, for the tests of one file. */
import { randomBytes } from 'node:crypto';
import {
  CreateStreamCommand,
  PutRecordsCommand,
  type PutRecordsRequestEntry,
} from '@aws-sdk/client-kinesis';
import { assert } from '@windlass/base';
import { ownServer, type RunningKinesis, startKinesis } from '@windlass/testkit';
import { connectKinesis, type KinesisConnection } from '../connection.ts';
import { streamDirectory } from '../directory/stream-directory.ts';
import type { StreamDirectory } from '../directory/types.ts';
import type { ShardReader, ShardRecord } from '../reader/types.ts';
import { must } from './change-shards.ts';
import { type FaultProxy, startFaultProxy } from './fault-proxy.ts';

export type Harness = {
  readonly server: () => RunningKinesis;
  readonly proxy: FaultProxy;
  /** Connects directly to the stand-in. */
  readonly direct: KinesisConnection;
  /** Connects through the proxy. */
  readonly proxied: KinesisConnection;
  readonly createStream: (shards: number) => Promise<StreamDirectory>;
  readonly drop: () => Promise<void>;
};

/** A stream changes within a second, but on a busy machine it takes much longer. */
export const wait = { deadlineMs: 120_000, signal: new AbortController().signal };

export async function startHarness(): Promise<Harness> {
  const own = await ownServer(startKinesis, {});
  const proxy = await startFaultProxy(own.current().url);
  const connect = (endpoint: string) =>
    connectKinesis({
      region: own.current().region,
      endpoint,
      credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
    });
  const direct = connect(own.current().url);
  const proxied = connect(proxy.url);
  return {
    server: own.current,
    proxy,
    direct,
    proxied,
    createStream: async (shards) => {
      const StreamName = `test-${randomBytes(6).toString('hex')}`;
      await direct.client.send(new CreateStreamCommand({ StreamName, ShardCount: shards }));
      const directory = streamDirectory(direct, { streamName: StreamName });
      must(await directory.whenActive(wait));
      return directory;
    },
    drop: async () => {
      direct.close();
      proxied.close();
      await proxy.close();
      await own.drop();
    },
  };
}

/** Writes records with the text `<key>/<n>`, starting at n = `first`. */
export async function putNumbered(
  harness: Harness,
  streamName: string,
  keys: readonly string[],
  first: number,
  count: number,
): Promise<void> {
  const entries: PutRecordsRequestEntry[] = [];
  for (let n = first; n < first + count; n += 1) {
    for (const key of keys) entries.push({ PartitionKey: key, Data: Buffer.from(`${key}/${n}`) });
  }
  for (let start = 0; start < entries.length; start += 500) {
    const Records = entries.slice(start, start + 500);
    const command = new PutRecordsCommand({ StreamName: streamName, Records });
    const response = await harness.direct.client.send(command);
    assert(response.FailedRecordCount === 0, 'the stand-in accepts all records');
  }
}

/** Reads until the end of the shard, or until there are no more records. */
export async function readAll(reader: ShardReader): Promise<ShardRecord[]> {
  const records: ShardRecord[] = [];
  for (;;) {
    const read = await reader.next(wait.signal);
    if (read.kind !== 'records') continue;
    records.push(...read.records);
    if (read.isEnd || (read.records.length === 0 && read.millisBehindLatest === 0)) return records;
  }
}

export function decodeTexts(records: readonly ShardRecord[]): string[] {
  return records.map(({ data }) => Buffer.from(data).toString('utf8'));
}
