/** The servers of the upgrade test. They are its own, so it can't migrate a user's database. */
import { join } from 'node:path';
import {
  startDynamodb,
  startKinesis,
  startKubeDbStandIn,
  startKubernetes,
  startNats,
  startPostgres,
} from '@windlass/testkit';
import type { StreamServers } from '@windlass/testkit/streams';

export type Servers = StreamServers & {
  readonly databaseUrl: string;
  readonly kubeconfigPath: string;
};

/** The servers stop when this process exits. */
export async function startServers(data: string, logs: string): Promise<Servers> {
  const serverOptions = (name: string) => ({
    dataDir: join(data, name),
    logFile: join(logs, `${name}.log`),
    port: 0,
    durable: false,
  });
  const [postgres, nats, { kubeconfigPath }, kinesis, dynamodb] = await Promise.all([
    startPostgres(serverOptions('postgres')),
    startNats(serverOptions('nats')),
    startKubernetes(serverOptions('kubernetes')),
    startKinesis(serverOptions('kinesis')),
    startDynamodb({ ...serverOptions('dynamodb'), inMemory: true }),
  ]);
  await startKubeDbStandIn({ ...serverOptions('kubedb'), kubeconfigPath, stepMs: 200 });
  return {
    databaseUrl: postgres.url,
    natsUrl: nats.url,
    kinesisUrl: kinesis.url,
    dynamodbUrl: dynamodb.url,
    kubeconfigPath,
  };
}
