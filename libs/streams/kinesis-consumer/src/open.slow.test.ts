/** Uses the library like a program without NATS, with real servers. */
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { PutRecordsCommand } from '@aws-sdk/client-kinesis';
import { assert } from '@windlass/base';
import { connectKinesis, type KinesisConnection, streamDirectory } from '@windlass/kinesis';
import { createStream, must, type Stream, splitShard } from '@windlass/kinesis/testing';
import { startFaultProxy } from '@windlass/kinesis/testing/fault-proxy';
import { connectDynamodb, ensureTable } from '@windlass/lease-table';
import {
  eventually,
  ownServer,
  readExamples,
  runTypescript,
  startDynamodb,
  startKinesis,
} from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { fixedReplicas, type KinesisConsumer, openKinesisConsumer } from './open.ts';
import { defaultSettings } from './settings.ts';

const credentials = { accessKeyId: 'test', secretAccessKey: 'test' };
const region = 'us-east-1';
const longWait = { deadlineMs: 120_000 };
const wait = { ...longWait, signal: new AbortController().signal };

let kinesis: KinesisConnection;
let stop = async () => {};

vi.setConfig({ testTimeout: 300_000 });

beforeAll(async () => {
  const [streams, tables] = await Promise.all([
    ownServer(startKinesis, {}),
    ownServer(startDynamodb, { inMemory: true }),
  ]);
  kinesis = connectKinesis({ region, credentials, endpoint: streams.current().url });
  vi.stubEnv('AWS_ENDPOINT_URL_KINESIS', streams.current().url);
  vi.stubEnv('AWS_ENDPOINT_URL_DYNAMODB', tables.current().url);
  stop = async () => {
    vi.unstubAllEnvs();
    kinesis.close();
    await Promise.all([streams.drop(), tables.drop()]);
  };
});

afterAll(() => stop());

describe('a program with its own processor', () => {
  it('is warned of unread shards, and gets the defaults of undefined options', async () => {
    const emitted = vi.spyOn(process, 'emitWarning').mockReturnValue();
    onTestFinished(() => emitted.mockRestore());
    const options = buildOptions(await newStream(2), 'worker-0');
    const unset: object = { region: undefined, credentials: undefined };
    const result = await openKinesisConsumer({
      ...options,
      aws: { ...options.aws, stream: unset, tables: unset },
      settings: { ...options.settings, maxLeases: 1, policy: undefined as never },
      processorOf: () => ({ process: () => Promise.resolve() }),
    });
    assert(result.ok, 'the tables are there');
    const { close, consumer } = result.value;
    onTestFinished(() => consumer.stop().then(close));
    await consumer.start();
    const warning = expect.stringMatching(/1 shard stays unread.* Run \d workers/);
    await eventually(() => expect(emitted.mock.calls.flat()).toContainEqual(warning), longWait);
  });

  it('gets every record once, is notified of the end of a shard, and hands over to the next worker', async () => {
    const name = await newStream();
    const first = await opened(name, 'worker-0');
    await put(name, 20);
    await eventually(() => expect(first.seen.records.size).toBe(20), longWait);
    await split(name);
    await eventually(() => expect(first.seen.ended).toEqual(['shardId-000000000000']), longWait);
    await put(name, 20);
    await eventually(() => expect(first.seen.records.size).toBe(40), longWait);
    await first.consumer.stop();
    first.close();
    expect(first.seen.stopped.toSorted()).toEqual(['shardId-000000000001', 'shardId-000000000002']);
    await put(name, 20);
    const next = await opened(name, 'worker-1');
    await eventually(() => expect(next.seen.records.size).toBe(20), longWait);
    expect([...next.seen.records].filter((id) => first.seen.records.has(id))).toEqual([]);
    expect(next.seen.twice + first.seen.twice).toBe(0);
    await next.consumer.stop();
    next.close();
  });

  it('is only ready for fan-out once it has each permission, and subscribes to no shard before', async () => {
    const proxy = await startFaultProxy(process.env['AWS_ENDPOINT_URL_KINESIS'] ?? '');
    onTestFinished(proxy.close);
    const denial = { kind: 'reject', status: 400, exception: 'AccessDeniedException' } as const;
    const options = buildOptions(await newStream(), 'worker-0');
    for (const denied of ['RegisterStreamConsumer', 'SubscribeToShard', 'GetRecords', null]) {
      expect(proxy.calls).not.toContainEqual(
        expect.objectContaining({
          action: 'SubscribeToShard',
          body: expect.objectContaining({ ShardId: 'shardId-000000000000' }),
        }),
      );
      proxy.setRule((action) => (action === denied ? denial : null));
      const unable = Promise.withResolvers<void>();
      const result = await openKinesisConsumer({
        ...options,
        aws: { ...options.aws, stream: { endpoint: proxy.url } },
        retrieval: { mode: 'fanout' },
        processorOf: () => ({ process: () => Promise.resolve() }),
        observe: (event) => {
          if (event.kind === 'ability-changed' && denied !== null) unable.resolve();
        },
      });
      assert(result.ok, 'the tables are there');
      const { close, consumer } = result.value;
      await Promise.race([consumer.start(), unable.promise]);
      const { isReady } = consumer;
      await consumer.stop().then(close);
      expect(isReady, `without ${denied}`).toBe(denied === null);
    }
  });

  it('finishes a shard that ends while the program stops', async () => {
    const name = await newStream();
    const [reported, mayGoOn] = [new AbortController(), Promise.withResolvers<void>()];
    const worker = await opened(name, 'worker-0', reported.signal, mayGoOn.promise);
    await split(name);
    await eventually(() => expect(worker.seen.ended).toEqual(['shardId-000000000000']), longWait);
    reported.abort();
    const stopped = worker.consumer.stop();
    mayGoOn.resolve();
    await stopped;
    worker.close();
    expect(worker.seen.finished).toEqual(['shardId-000000000000']);
  });

  it('does not start with the tables of another stream', async () => {
    const [name, other] = [await newStream(), await newStream()];
    const first = await opened(name, 'worker-0');
    const rejected = await openKinesisConsumer({
      ...buildOptions(name, 'worker-1'),
      streamName: other,
      processorOf: () => unused(),
      signal: new AbortController().signal,
    });
    assert(rejected.ok, 'the tables are there');
    await expect(rejected.value.consumer.start()).rejects.toThrow(`stream/${name}, not for`);
    for (const { close, consumer } of [rejected.value, first]) {
      await consumer.stop();
      close();
    }
  });

  it('gets the error of the credential provider for the tables', async () => {
    const tables = { credentials: () => Promise.reject(new Error('the vault is sealed')) };
    const rejected = await openKinesisConsumer({
      ...buildOptions('none', 'worker-0'),
      aws: { region, credentials, tables },
      processorOf: () => unused(),
    });
    const state = expect.stringMatching(/^there are no credentials .*the vault is sealed/);
    expect(rejected).toMatchObject({ ok: false, error: { state } });
  });

  it('gets an error for a table that it cannot use', async () => {
    const name = await newStream();
    const dynamodb = connectDynamodb({ region, credentials });
    const tableName = `${name}-app`;
    await ensureTable(dynamodb, { tableName, keyName: 'somethingElse', index: null });
    dynamodb.close();
    const rejected = await openKinesisConsumer({
      ...buildOptions(name, 'worker-0'),
      processorOf: () => unused(),
      signal: new AbortController().signal,
    });
    const state = expect.stringContaining('its key is somethingElse');
    expect(rejected).toEqual({ ok: false, error: { kind: 'table-not-ready', tableName, state } });
  });
});

// The tests of tools/release run the first program as it is, with the packed files.
describe('the README’s processor that buffers records', () => {
  it('stores all of them when the worker stops', async () => {
    const name = await newStream();
    await put(name, 20);
    const complete = (worker = '', processor = '') => `
      let missing = 20;
      const count = ({ length }) => (missing -= length) === 0 && process.emit('SIGINT');
      const counted = (shardId) => {
        const own = fileProcessor(shardId);
        return { ...own, process: (...given) => own.process(...given).then(() => count(given[0])) };
      };
      const upload = async (file, records) => console.log('stored', records.length);
      ${processor}
      ${worker
        .replaceAll(/'(?:orders|billing)'/g, `'${name}'`)
        .replace(/processorOf: .*?^ {2}\}\),/ms, 'processorOf: counted,')}`;
    const { accessKeyId, secretAccessKey } = credentials;
    const { AWS_ENDPOINT_URL_DYNAMODB = '', AWS_ENDPOINT_URL_KINESIS = '' } = process.env;
    const env = {
      AWS_ENDPOINT_URL_DYNAMODB,
      AWS_ENDPOINT_URL_KINESIS,
      AWS_REGION: region,
      AWS_ACCESS_KEY_ID: accessKeyId,
      AWS_SECRET_ACCESS_KEY: secretAccessKey,
    };
    const output = await runTypescript('libs/streams/kinesis-consumer/README.md', complete, env);
    const stored = [...output.matchAll(/stored (\d+)/g)].map(([, count]) => Number(count));
    expect(stored.reduce((sum, count) => sum + count, 0)).toBe(20);
  });
});

describe('the program of docs/streams/nodejs.md', () => {
  it('prints the records, shares the shards with a second worker, and takes them back', async () => {
    const name = await newStream(4);
    await put(name, 10);
    const first = startGuideWorker(name, 'first');
    await eventually(() => expect(first.count(/^shardId-/gm)).toBe(10), longWait);
    const second = startGuideWorker(name, 'second');
    await eventually(() => expect(second.count(/^took /gm)).toBe(2), longWait);
    expect(await second.stop('SIGINT')).toBe(0);
    await eventually(() => expect(first.count(/^took /gm)).toBe(6), longWait);
    expect(await first.stop('SIGTERM')).toBe(0);
    expect(second.count(/^shardId-/gm)).toBe(0);
  });
});

/** The endpoints come from the environment, as in the guide. */
function startGuideWorker(streamName: string, workerName: string) {
  const [example = ''] = readExamples('docs/streams/nodejs.md', 'ts');
  const program = example.replaceAll(/'(?:orders|billing)'/g, `'${streamName}'`);
  const { AWS_ENDPOINT_URL_DYNAMODB, AWS_ENDPOINT_URL_KINESIS } = process.env;
  const child = spawn(process.execPath, ['--input-type=module', '--eval', program], {
    cwd: import.meta.dirname,
    env: {
      AWS_ENDPOINT_URL_DYNAMODB,
      AWS_ENDPOINT_URL_KINESIS,
      AWS_REGION: region,
      AWS_ACCESS_KEY_ID: credentials.accessKeyId,
      AWS_SECRET_ACCESS_KEY: credentials.secretAccessKey,
      WORKER_NAME: workerName,
    },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  const closed = once(child, 'close');
  let output = '';
  child.stdout.on('data', (text) => (output += text));
  return {
    count: (lines: RegExp) => output.match(lines)?.length ?? 0,
    /** Returns the exit code. */
    stop: async (signal: NodeJS.Signals) => {
      child.kill(signal);
      await closed;
      return child.exitCode;
    },
  };
}

type Seen = {
  readonly records: Set<string>;
  readonly ended: string[];
  /** Shards whose next leases have been created. */
  readonly finished: string[];
  readonly stopped: string[];
  twice: number;
};

/** @param mayEnd the processor waits for it at the end of a shard */
async function opened(
  name: string,
  worker: string,
  signal = new AbortController().signal,
  mayEnd = Promise.resolve(),
): Promise<KinesisConsumer & { readonly seen: Seen }> {
  const seen: Seen = { records: new Set(), ended: [], finished: [], stopped: [], twice: 0 };
  const result = await openKinesisConsumer({
    ...buildOptions(name, worker),
    processorOf: (shardId) => ({
      start: () => Promise.resolve(null),
      process: (records) => {
        for (const { sequenceNumber } of records) {
          if (seen.records.has(sequenceNumber)) seen.twice += 1;
          seen.records.add(sequenceNumber);
        }
        return Promise.resolve();
      },
      ended: () => {
        seen.ended.push(shardId);
        return mayEnd;
      },
      stopped: () => void seen.stopped.push(shardId),
    }),
    observe: (event) => {
      if (event.kind === 'shard-finished') seen.finished.push(event.shardId);
      if (event.kind === 'lease-taken') throw new Error('this must not stop the worker');
    },
    signal,
  });
  if (!result.ok) throw new Error(result.error.tableName);
  await result.value.consumer.start();
  return { ...result.value, seen };
}

function buildOptions(name: string, worker: string) {
  return {
    application: `${name}-app`,
    streamName: name,
    worker,
    aws: { region, credentials },
    // Long limits, so that no lease expires and no handover is given up on a busy machine.
    settings: {
      failoverMs: 30 * defaultSettings.failoverMs,
      handoverMs: 60_000,
      drainMs: 60_000,
      shardSyncMs: 500,
    },
    replicas: fixedReplicas(1),
    failed: (error: unknown) => {
      throw error;
    },
  } as const;
}

function unused(): never {
  throw new Error('nothing is read');
}

async function newStream(shardCount = 1): Promise<string> {
  const streamName = `library-${randomBytes(4).toString('hex')}`;
  must(await createStream(openStream(streamName), shardCount, wait));
  return streamName;
}

async function split(streamName: string): Promise<void> {
  must(await splitShard(openStream(streamName), 'shardId-000000000000', wait));
}

function openStream(streamName: string): Stream {
  return { connection: kinesis, directory: streamDirectory(kinesis, { streamName }) };
}

async function put(StreamName: string, count: number): Promise<void> {
  const Records = Array.from({ length: count }, () => ({
    PartitionKey: randomBytes(8).toString('hex'),
    Data: randomBytes(20),
  }));
  await kinesis.client.send(new PutRecordsCommand({ StreamName, Records }));
}
