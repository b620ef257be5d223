/**
 * The servers of one test run. All workers share them. Each server starts when the first worker
 * requests it.
 *
 * The broker runs in Vitest's main process and owns the servers. Workers reach it over HTTP on
 * loopback. Its address contains a secret, because the responses contain secrets.
 */
import { randomBytes } from 'node:crypto';
import { createServer, type Server, type ServerResponse } from 'node:http';
import { join } from 'node:path';
import { assert, getErrorMessage } from '@windlass/base';
import { releaseFolder } from '../servers/keeper.ts';
import { startKubeDbStandIn } from '../servers/kubedb.ts';
import { startKubernetes } from '../servers/kubernetes/kubernetes.ts';
import { startNats } from '../servers/nats.ts';
import { startPgBouncer } from '../servers/pgbouncer.ts';
import { startPostgres } from '../servers/postgres.ts';
import { bundleApp } from './app-programs.ts';
import type { BrokerResource, BrokerResponses } from './broker-client.ts';
import { temporaryFolder } from './folder.ts';
import { queryOnce } from './query.ts';
import { makeTemplate } from './template.ts';

/** If set, the run keeps the servers' data and logs, and prints their path. */
const keepVariable = 'WINDLASS_TEST_KEEP';

/** Long enough for a test to see a phase. */
const kubeDbStepMs = 100;

export type Broker = { readonly url: string; readonly close: () => Promise<void> };

type Stoppable = { readonly stop: () => Promise<void> };

export async function startBroker(): Promise<Broker> {
  const folder = temporaryFolder();
  const stopping = new AbortController();
  const starts: Promise<Stoppable>[] = [];
  const start = async <Server extends Stoppable>(
    name: string,
    launch: (options: ReturnType<typeof buildServerOptions>) => Promise<Server>,
  ): Promise<Server> => {
    const server = launch(buildServerOptions(folder.path, name, stopping.signal));
    starts.push(server);
    return server;
  };
  const providers = createProviders(start);
  const token = randomBytes(16).toString('hex');
  const server = createServer((request, response) => {
    const [, given, resource = ''] = (request.url ?? '').split('/');
    const provide = given === token ? providers.get(resource) : undefined;
    if (provide === undefined) return send(response, 404, 'not found');
    void reply(response, provide);
  });
  await new Promise<void>((resolve) => {
    server.listen({ host: '127.0.0.1', port: 0 }, resolve);
  });
  return {
    url: `http://127.0.0.1:${getPort(server)}/${token}`,
    close: async () => {
      server.closeAllConnections();
      await new Promise((resolve) => {
        server.close(resolve);
      });
      // Servers may still be starting when the run is over. The signal stops them.
      stopping.abort(new Error('the test run is over'));
      const settled = await Promise.allSettled(starts);
      await Promise.all(
        settled.flatMap((each) => (each.status === 'fulfilled' ? [each.value.stop()] : [])),
      );
      if (process.env[keepVariable] === undefined) return folder.remove();
      releaseFolder(folder.path);
      process.stderr.write(`servers' data and logs: ${folder.path}\n`);
    },
  };
}

/** Each server is started only once, on the first request. A failed start isn't retried. */
function createProviders(
  start: <Server extends Stoppable>(
    name: string,
    launch: (options: ReturnType<typeof buildServerOptions>) => Promise<Server>,
  ) => Promise<Server>,
): ReadonlyMap<string, () => Promise<unknown>> {
  const postgres = once(async () => ({ url: (await start('postgres', startPostgres)).url }));
  const debian = once(async () => {
    const { url } = await start('debian', (options) => startPostgres({ ...options, debian: true }));
    await queryOnce(url, 'CREATE EXTENSION pg_stat_statements');
    return makeTemplate(url);
  });
  const kubernetes = once(async () => {
    const { kubeconfigPath } = await start('kubernetes', startKubernetes);
    return { kubeconfigPath };
  });
  const providers: { [Resource in BrokerResource]: () => Promise<BrokerResponses[Resource]> } = {
    postgres,
    template: once(async () => makeTemplate((await postgres()).url)),
    debian,
    pgbouncer: once(async () => {
      const { url: serverUrl } = await debian();
      const launch = (options: ReturnType<typeof buildServerOptions>) =>
        startPgBouncer({ ...options, serverUrl, poolMode: 'transaction' });
      return { url: (await start('pgbouncer', launch)).url };
    }),
    nats: once(async () => ({ url: (await start('nats', startNats)).url })),
    kubernetes,
    kubedb: once(async () => {
      const { kubeconfigPath } = await kubernetes();
      const launch = (options: ReturnType<typeof buildServerOptions>) =>
        startKubeDbStandIn({ ...options, kubeconfigPath, stepMs: kubeDbStepMs });
      await start('kubedb', launch);
      return { kubeconfigPath };
    }),
    api: once(() => bundleApp('api')),
    'single-pod': once(() => bundleApp('single-pod')),
    'lockmgr-node': once(() => bundleApp('lockmgr-node')),
    'lease-consumer': once(() => bundleApp('lease-consumer')),
  };
  return new Map(Object.entries(providers));
}

async function reply(response: ServerResponse, provide: () => Promise<unknown>): Promise<void> {
  try {
    send(response, 200, JSON.stringify(await provide()));
  } catch (error) {
    send(response, 500, getErrorMessage(error));
  }
}

function getPort(server: Server): number {
  const address = server.address();
  assert(typeof address === 'object' && address !== null, 'the broker listens on a port');
  return address.port;
}

function once<Value>(make: () => Promise<Value>): () => Promise<Value> {
  let made: Promise<Value> | null = null;
  return () => (made ??= make());
}

function buildServerOptions(folder: string, name: string, signal: AbortSignal) {
  return {
    dataDir: join(folder, name),
    port: 0,
    logFile: join(folder, 'logs', `${name}.log`),
    durable: false,
    signal,
  };
}

function send(response: ServerResponse, status: number, text: string): void {
  response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8' });
  response.end(text);
}
