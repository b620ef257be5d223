/** The servers that all sides share: moto as DynamoDB, and a NATS that syncs each batch to disk. */
import { join } from 'node:path';
import { startNats, temporaryFolder } from '@windlass/testkit';
import { startMoto } from '@windlass/tool-streams';

export type LeaseStack = AsyncDisposable & {
  /** Logs of all processes. */
  readonly folder: string;
  readonly dynamodbUrl: string;
  readonly natsUrl: string;
};

export async function startLeaseStack(): Promise<LeaseStack> {
  const folder = temporaryFolder();
  const files = { dataDir: join(folder.path, 'nats'), logFile: join(folder.path, 'nats.log') };
  const [dynamodb, nats] = await Promise.all([
    startMoto(folder.path),
    startNats({ ...files, port: 0, syncsAlways: true }),
  ]);
  return {
    folder: folder.path,
    dynamodbUrl: dynamodb.url,
    natsUrl: nats.url,
    [Symbol.asyncDispose]: async () => {
      await Promise.all([dynamodb.stop(), nats.stop()]);
      folder.remove();
    },
  };
}
