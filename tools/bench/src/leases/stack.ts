/**
 * The servers of `leases`: stand-ins for Kinesis and DynamoDB, and a NATS that syncs each batch to
 * disk, as in the local stack. The stand-ins don't need to be durable.
 */
import { join } from 'node:path';
import {
  type RunningDynamodb,
  type RunningKinesis,
  type RunningNats,
  startDynamodb,
  startKinesis,
  startNats,
  temporaryFolder,
} from '@windlass/testkit';
import { standInEnv } from '@windlass/testkit/streams';

export type LeaseStack = AsyncDisposable & {
  /** Logs of all processes. */
  readonly folder: string;
  readonly kinesis: RunningKinesis;
  readonly dynamodb: RunningDynamodb;
  readonly nats: RunningNats;
  /** Environment variables with the addresses of the servers. */
  readonly environment: Readonly<Record<string, string>>;
};

export async function startLeaseStack(): Promise<LeaseStack> {
  const folder = temporaryFolder();
  const serverOptions = (name: string) => ({
    dataDir: join(folder.path, name),
    logFile: join(folder.path, `${name}.log`),
    port: 0,
  });
  const [kinesis, dynamodb, nats] = await Promise.all([
    startKinesis(serverOptions('kinesis')),
    startDynamodb(serverOptions('dynamodb')),
    startNats({ ...serverOptions('nats'), syncsAlways: true }),
  ]);
  return {
    folder: folder.path,
    kinesis,
    dynamodb,
    nats,
    environment: {
      PATH: process.env['PATH'] ?? '',
      HOME: process.env['HOME'] ?? '',
      ...standInEnv({ kinesisUrl: kinesis.url, dynamodbUrl: dynamodb.url, natsUrl: nats.url }),
    },
    [Symbol.asyncDispose]: async () => {
      await Promise.all([kinesis.stop(), dynamodb.stop(), nats.stop()]);
      folder.remove();
    },
  };
}
