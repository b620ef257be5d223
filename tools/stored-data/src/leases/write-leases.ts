/** Runs an old lease consumer through a rewind and a resharding, kills it, and saves its rows. */
import { join } from 'node:path';
import { DynamoDBClient, ScanCommand } from '@aws-sdk/client-dynamodb';
import { connectKinesis, streamDirectory } from '@windlass/kinesis';
import { must, reshardTo } from '@windlass/kinesis/testing';
import {
  eventually,
  plainEnv,
  startDynamodb,
  startKinesis,
  startNats,
  succeed,
} from '@windlass/testkit';
import { standInAws, standInEnv, startLeaseConsumer } from '@windlass/testkit/streams';
import { produce } from '@windlass/tool-streams';
import { type Job, type Json, writeJson } from '../fixtures.ts';
import { application, readApplication, tableNames } from './tables.ts';

const streamName = 'orders';
const load = {
  streamName,
  runId: 'fixture',
  keysCount: 40,
  ratePerSecond: 100,
  aggregateCount: 2,
  payloadBytes: 100,
  recordsMax: 80,
  lanesCount: 1,
} as const;
const patiently = { deadlineMs: 180_000, signal: new AbortController().signal };

export async function writeLeases({ checkout, work, output }: Job): Promise<void> {
  const servers = await startServers(work);
  const program = join(checkout, 'apps/lease-consumer/src/main.ts');
  const names = { APPLICATION_NAME: application, STREAM_NAME: streamName };
  const env = { ...standInEnv(servers), ...names, WORKER_COUNT: '1', INITIAL_SHARD_COUNT: '2' };
  const start = () =>
    startLeaseConsumer({ worker: 'consumer-0', folder: work, env, args: [program] });
  const library = await import(join(checkout, 'libs/streams/lease-table/src/index.ts'));
  const read = () => readApplication(library, servers.dynamodbUrl);

  const first = await start();
  await first.whenReady();
  await first.stop();
  const rewind = [program, 'rewind', '--to', 'oldest', '--yes'];
  await succeed(process.execPath, rewind, { env: { ...plainEnv(), ...env } });

  const second = await start();
  const connection = connectKinesis({ ...standInAws, endpoint: servers.kinesisUrl });
  const directory = streamDirectory(connection, { streamName });
  must(await reshardTo({ connection, directory }, 3, patiently));
  must(await produce(connection, load, patiently.signal, () => undefined));
  await eventually(
    async () => (await read()).leases.leases.filter(isReading).length === 3,
    patiently,
  );
  await second.kill();

  writeJson(output, 'dynamodb.json', {
    rows: await scanTables(servers.dynamodbUrl),
    seen: await read(),
  });
}

function isReading({ owner, checkpoint }: Json): boolean {
  return owner !== null && /^\d+$/.test(checkpoint.sequenceNumber);
}

async function startServers(work: string) {
  const toOptions = (name: string) => ({
    dataDir: join(work, name),
    logFile: join(work, `${name}.log`),
    port: 0,
  });
  const [kinesis, dynamodb, nats] = await Promise.all([
    startKinesis(toOptions('kinesis')),
    startDynamodb({ ...toOptions('dynamodb'), inMemory: true }),
    startNats(toOptions('nats')),
  ]);
  return { kinesisUrl: kinesis.url, dynamodbUrl: dynamodb.url, natsUrl: nats.url };
}

/** The items in DynamoDB's own JSON, by table. */
async function scanTables(endpoint: string): Promise<object> {
  const client = new DynamoDBClient({ ...standInAws, endpoint });
  const scans = tableNames.map(async (TableName) => {
    const { Items } = await client.send(new ScanCommand({ TableName, ConsistentRead: true }));
    return [TableName, Items];
  });
  return Object.fromEntries(await Promise.all(scans));
}
