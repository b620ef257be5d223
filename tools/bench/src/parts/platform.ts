/** The platform for one benchmark: its own durable servers, and the apps as real processes. */
import { spawn } from 'node:child_process';
import { openSync } from 'node:fs';
import { join } from 'node:path';
import { migrate } from '@windlass/postgres/migrate';
import { createLog } from '@windlass/telemetry';
import {
  eventually,
  freePorts,
  plainEnv,
  startKubernetes,
  startNats,
  startPostgres,
  temporaryFolder,
} from '@windlass/testkit';
import { Pool } from 'pg';
import { imageProgram, imageRuntime, repository } from './image.ts';

const readyDeadlineMs = 60_000;
const stopDeadlineMs = 30_000;
const controllers = ['kwok', 'kube-scheduler', 'kube-controller-manager'] as const;

export type AppName = 'api' | 'worker' | 'watcher' | 'reconciler' | 'single-pod';

export type Platform = AsyncDisposable & {
  readonly databaseUrl: string;
  /** For the benchmark's own queries. */
  readonly database: Pool;
  readonly kubeconfigPath: string;
  readonly natsPid: number;
  /** Stops KWOK, the scheduler and the controllers, to free the CPU. */
  readonly stopControllers: () => Promise<void>;
  /** Starts an app, and resolves when it is ready. */
  readonly startApp: (app: AppName, env?: Readonly<Record<string, string>>) => Promise<RunningApp>;
};

export type RunningApp = {
  readonly url: string;
  readonly pid: number;
  /** SIGTERM, and SIGKILL after 30 s. */
  readonly stop: () => Promise<void>;
  readonly kill: () => Promise<void>;
};

type PlatformOptions = {
  /** True: loads pg_stat_statements. */
  readonly tracksStatements?: boolean;
  /** False: Kubernetes' controllers and its scheduler have no rate limit. */
  readonly limitsRequests?: boolean;
};

export async function startPlatform({
  tracksStatements = false,
  limitsRequests = true,
}: PlatformOptions = {}): Promise<Platform> {
  const folder = temporaryFolder();
  const serverOptions = (name: string) => ({
    dataDir: join(folder.path, name),
    logFile: join(folder.path, `${name}.log`),
    port: 0,
    durable: true,
  });
  const [postgres, nats, kubernetes] = await Promise.all([
    startPostgres({ ...serverOptions('postgres'), tracksStatements }),
    startNats(serverOptions('nats')),
    startKubernetes({ ...serverOptions('kubernetes'), limitsRequests }),
  ]);
  const log = createLog({ app: 'bench', level: 'warn', format: 'text' });
  await migrate({ databaseUrl: postgres.url, log });
  const database = new Pool({ connectionString: postgres.url, max: 2 });
  const apps: RunningApp[] = [];
  return {
    databaseUrl: postgres.url,
    database,
    kubeconfigPath: kubernetes.kubeconfigPath,
    natsPid: nats.process.pid,
    stopControllers: async () => {
      for (const name of controllers) await kubernetes.component(name).stop();
    },
    startApp: async (app, env = {}) => {
      const running = await startApp(app, join(folder.path, `${app}.log`), {
        DATABASE_URL: postgres.url,
        NATS_URL: nats.url,
        KUBECONFIG: kubernetes.kubeconfigPath,
        LOG_LEVEL: 'warn',
        // As in the peers' manifests.
        DEFAULT_MIN_READY_SECONDS: '0',
        ...env,
      });
      apps.push(running);
      return running;
    },
    [Symbol.asyncDispose]: async () => {
      await database.end();
      await Promise.all(apps.map((app) => app.stop()));
      await Promise.all([kubernetes.stop(), nats.stop(), postgres.stop()]);
      folder.remove();
    },
  };
}

async function startApp(
  app: AppName,
  logFile: string,
  env: Readonly<Record<string, string>>,
): Promise<RunningApp> {
  const program = await imageProgram(app);
  const [port = 0] = await freePorts(1);
  const output = openSync(logFile, 'a');
  const child = spawn(process.execPath, [...imageRuntime.nodeOptions, program], {
    cwd: repository,
    env: { ...plainEnv(), ...imageRuntime.environment, HTTP_PORT: String(port), ...env },
    stdio: ['ignore', output, output],
  });
  const exited = new Promise<void>((resolve) => child.once('exit', () => resolve()));
  const url = `http://127.0.0.1:${port}`;
  const kill = async () => {
    child.kill('SIGKILL');
    await exited;
  };
  try {
    await eventually(async () => (await fetch(`${url}/ready`)).ok, { deadlineMs: readyDeadlineMs });
  } catch (error) {
    await kill();
    throw error;
  }
  return {
    url,
    pid: child.pid ?? 0,
    kill,
    stop: async () => {
      child.kill('SIGTERM');
      const killer = setTimeout(() => child.kill('SIGKILL'), stopDeadlineMs);
      await exited;
      clearTimeout(killer);
    },
  };
}
