/** The servers of the upgrade test and the soak test, which never touch a user's own. */
import { join } from 'node:path';
import {
  type ServerOptions,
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
  /** Each stops a server, and starts it with the same port and data. */
  readonly restarts: Readonly<Record<string, () => Promise<unknown>>>;
};

/** The servers stop when this process exits. */
export async function startServers(
  data: string,
  logs: string,
  kwokObjects: readonly object[] = [],
): Promise<Servers> {
  const serverOptions = (name: string) => ({
    dataDir: join(data, name),
    logFile: join(logs, `${name}.log`),
    port: 0,
    durable: false,
  });
  const [postgres, nats, kubernetes, kinesis, dynamodb] = await Promise.all([
    startRestartable(startPostgres, serverOptions('postgres')),
    startRestartable(startNats, serverOptions('nats')),
    startKubernetes({ ...serverOptions('kubernetes'), kwokObjects }),
    startKinesis(serverOptions('kinesis')),
    startDynamodb({ ...serverOptions('dynamodb'), inMemory: true }),
  ]);
  const { kubeconfigPath } = kubernetes;
  await startKubeDbStandIn({ ...serverOptions('kubedb'), kubeconfigPath, stepMs: 200 });
  return {
    databaseUrl: postgres.url,
    natsUrl: nats.url,
    kinesisUrl: kinesis.url,
    dynamodbUrl: dynamodb.url,
    kubeconfigPath,
    restarts: {
      postgres: postgres.restart,
      nats: nats.restart,
      'kube-apiserver': async () => {
        await kubernetes.component('kube-apiserver').kill();
        await kubernetes.start('kube-apiserver');
      },
    },
  };
}

type Server = { readonly url: string; readonly port: number; readonly stop: () => Promise<void> };

async function startRestartable(
  start: (options: ServerOptions) => Promise<Server>,
  options: ServerOptions,
) {
  let server = await start(options);
  const restart = async () => {
    await server.stop();
    server = await start({ ...options, port: server.port });
  };
  return { url: server.url, restart };
}
