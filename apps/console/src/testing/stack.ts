/**
 * Real servers and processes for the tests in a browser. A single pod without locks does the work.
 * A separate API, with locks, serves the page, so that a test can kill it.
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { createApiClient } from '@windlass/api-client';
import {
  eventually,
  fewerCollectionsFlag,
  freePorts,
  getAppProgram,
  locateServers,
  ownServer,
  plainEnv,
  startLockmgr,
  startNats,
  startPostgres,
  temporaryFolder,
  testKubernetes,
} from '@windlass/testkit';

const root = resolve(import.meta.dirname, '../../../..');
const adminToken = 'the-admin-token-of-this-lock-manager';
/** A process starts in seconds, and takes far longer on a busy machine. */
export const waitOptions = { deadlineMs: 120_000 };

type Env = Readonly<Record<string, string>>;
export type Stack = Awaited<ReturnType<typeof startStack>>;

export async function startStack() {
  const folder = temporaryFolder();
  const [postgres, nats, cluster, lockmgr, [podPort = 0, apiPort = 0]] = await Promise.all([
    startDatabase(),
    ownServer(startNats, {}),
    testKubernetes({ kubedb: true }),
    startLockmgr({ nodes: 1, env: { ADMIN_TOKEN: adminToken } }),
    freePorts(2),
    buildConsole(),
  ]);
  const common = {
    DATABASE_URL: postgres.current().url,
    NATS_URL: nats.current().url,
    NATS_SUBJECT_PREFIX: 'console',
    KUBECONFIG: cluster.kubeconfigPath,
    DEFAULT_NAMESPACE: cluster.namespace,
    ADMIN_USERS: 'admin',
    IGNORE_MISSING_METRICS: 'true',
    IGNORE_INGRESS_ADDRESS: 'true',
    DEFAULT_MIN_READY_SECONDS: '0',
    BACKUP_ENCRYPTION_SECRET: 'default/windlass-backups',
  };
  const apps: App[] = [];
  const start = (name: 'api' | 'single-pod', port: number, env: Env) => {
    const app = createApp(name, port, { ...common, ...env });
    apps.push(app);
    return app.start().then(() => app);
  };
  const stop = async () => {
    await Promise.all(apps.map((app) => app.kill()));
    await Promise.all([postgres.drop(), nats.drop(), cluster.drop(), lockmgr.stop()]);
    folder.remove();
  };
  const [pod, api] = await Promise.all([
    start('single-pod', podPort, { WORKER_ATTEMPTS_MAX: '4' }),
    start('api', apiPort, { LOCKS_ADDRESS: lockmgr.addresses.join(','), LOCKS_TOKEN: adminToken }),
  ]).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  const kubectl = async (args: string, input = '') => {
    const where = [
      `--kubeconfig=${cluster.kubeconfigPath}`,
      `--cache-dir=${folder.path}`,
      `--namespace=${cluster.namespace}`,
    ];
    const running = promisify(execFile)(locateServers().path('kubectl'), [
      ...where,
      ...args.split(' '),
    ]);
    running.child.stdin?.end(input === '' ? undefined : input);
    return (await running).stdout;
  };
  const client = createApiClient({ baseUrl: api.url, userId: 'admin' });
  return { postgres, nats, cluster, lockmgr, pod, api, client, kubectl, start, stop };
}

export async function buildConsole(): Promise<void> {
  await runNode('apps/console/scripts/build.ts');
}

async function startDatabase() {
  const postgres = await ownServer(startPostgres, {});
  await runNode('libs/shared/postgres/src/migrate/main.ts', {
    DATABASE_URL: postgres.current().url,
  });
  return postgres;
}

function runNode(file: string, env: Env = {}) {
  return promisify(execFile)(process.execPath, [join(root, file)], {
    env: { ...plainEnv(), ...env },
  });
}

type App = {
  readonly url: string;
  readonly start: () => Promise<void>;
  readonly kill: () => Promise<void>;
};

/** It keeps its port, so that an open page finds it again. */
export function createApp(name: 'api' | 'single-pod', port: number, env: Env): App {
  const url = `http://127.0.0.1:${port}`;
  let kill = async () => {};
  const start = async () => {
    const child = spawn(process.execPath, [fewerCollectionsFlag, await getAppProgram(name)], {
      env: { ...plainEnv(), ...env, HTTP_PORT: String(port), LOG_LEVEL: 'warn' },
    });
    const exited = once(child, 'exit');
    kill = async () => {
      child.kill('SIGKILL');
      await exited;
    };
    let log = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (log += text));
    await eventually(async () => {
      const isReady = await fetch(`${url}/ready`).then(
        ({ ok }) => ok,
        () => false,
      );
      if (!isReady) throw new Error(`${name} isn't ready: ${log}`);
    }, waitOptions);
  };
  return { url, start, kill: () => kill() };
}
