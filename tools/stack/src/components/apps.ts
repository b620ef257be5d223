/** The platform's apps as components, and the migrations that run before them. */
import { join } from 'node:path';
import { acceptsConnections } from '../ports/probe.ts';
import { getLogFile, repositoryDir, type StackFolder } from '../state/folder.ts';
import {
  type AppName,
  appComponentNames,
  getComponentApp,
  httpPortName,
  type OperatorName,
  type StackPlan,
} from '../state/plan.ts';
import type { Component } from '../supervisor/component.ts';
import { appEnvironment, appGraceMs, type Connections } from './environment.ts';
import type { Infrastructure } from './infrastructure.ts';
import { lockClientEnvironment, memberEnvironment } from './lock-managers.ts';
import { probeHttp } from './probes.ts';
import { spawnInstance } from './spawned.ts';

export function appMainFile(app: AppName): string {
  const folders: Partial<Record<AppName, string>> = { app: 'single-pod', lockmgr: 'lockmgr-node' };
  return join('apps', folders[app] ?? app, 'src', 'main.ts');
}

const operatorMainFiles: Readonly<Record<OperatorName, string>> = {
  kubedb: join('tools', 'kubedb-stand-in', 'src', 'main.ts'),
  'cloudnative-pg': join('tools', 'cloudnative-pg', 'src', 'main.ts'),
};
const migrateMainFile = join('libs', 'shared', 'postgres', 'src', 'migrate', 'main.ts');

/** If the user has a large database, its migrations can take long. */
const migrateDeadlineMs = 600_000;
/** An app that doesn't stop within its own grace period is killed this much later. */
const killMarginMs = 2_000;

type ProcessContext = {
  readonly folder: StackFolder;
  /** Called at each start, when the servers are up. */
  readonly connections: () => Connections;
};

export type AppContext = ProcessContext & {
  readonly plan: StackPlan;
  readonly servers: Pick<Infrastructure, 'storage' | 'cluster'>;
};

export function appComponents(context: AppContext): Component[] {
  const apps = appComponentNames(context.plan).flatMap((name) => {
    const app = getComponentApp(name);
    return app === null ? [] : [appComponent(name, app, context)];
  });
  if (context.plan.only !== null) return apps;
  return [migrations(context), ...operator(context), ...apps];
}

function appComponent(name: string, app: AppName, context: AppContext): Component {
  const { folder, plan } = context;
  const httpPort = plan.ports[httpPortName(name)] ?? null;
  const overrides = componentEnvironment(folder, plan, name);
  return {
    ...nodeComponent(name, appMainFile(app), httpPort, context, overrides),
    port: plan.ports[name] ?? null,
    after: listDependencies(app, context),
    runs: 'always',
    probe: (signal) => probeHttp(`http://127.0.0.1:${httpPort}/ready`, signal),
  };
}

/** Lock managers need only each other. The API accepts requests without a cluster. */
function listDependencies(app: AppName, { servers }: AppContext): readonly string[] {
  if (app === 'lockmgr') return [];
  const storage = [...servers.storage, 'migrations'];
  return app === 'api' || app === 'app' ? storage : [...storage, servers.cluster];
}

/** Databases need an operator. A user's cluster has its own, or none. */
function operator(context: AppContext): Component[] {
  const { plan, servers } = context;
  const port = plan.ports.operator;
  if (port === 0 || plan.operator === null) return [];
  return [operatorComponent(plan.operator, port, [servers.cluster], context)];
}

/** @param port of the operator's probes */
export function operatorComponent(
  name: OperatorName,
  port: number,
  after: readonly string[],
  context: ProcessContext,
): Component {
  const overrides = { OPERATOR_DATA: join(context.folder.data, name), STAND_IN_VOLUMES: 'true' };
  return {
    ...nodeComponent(name, operatorMainFiles[name], port, context, overrides),
    after,
    runs: 'always',
    probe: (signal) => probeHttp(`http://127.0.0.1:${port}/ready`, signal),
  };
}

function migrations(context: AppContext): Component {
  return {
    ...nodeComponent('migrations', migrateMainFile, null, context),
    after: ['postgres'],
    runs: 'once',
    probe: () => Promise.resolve(null),
    readyDeadlineMsMin: migrateDeadlineMs,
  };
}

/** Environment variables that only this component gets. */
export function componentEnvironment(
  folder: StackFolder,
  plan: StackPlan,
  name: string,
): Readonly<Record<string, string>> {
  const app = getComponentApp(name);
  if (app === 'lockmgr') return memberEnvironment(folder, plan, name);
  // Identifies the process when it is the leader. In a pod, Kubernetes sets this variable.
  return { HOSTNAME: name, ...lockClientEnvironment(plan) };
}

/** A lock manager has the same young generation as in its chart. */
export function getNodeOptions(name: string): readonly string[] {
  return name.startsWith('lockmgr') ? ['--max-semi-space-size=16'] : [];
}

function nodeComponent(
  name: string,
  file: string,
  port: number | null,
  context: ProcessContext,
  overrides: Readonly<Record<string, string>> = {},
) {
  const logFile = getLogFile(context.folder, name);
  return {
    name,
    port,
    logFile,
    external: false,
    launch: async () => {
      // Otherwise, the probe would mistake the other program's responses for the app's.
      if (port !== null && (await acceptsConnections(port))) {
        throw new Error(`port ${port} is in use by another program`);
      }
      return spawnInstance({
        command: process.execPath,
        args: [...getNodeOptions(name), file],
        cwd: repositoryDir,
        env: appEnvironment({
          base: process.env,
          connections: context.connections(),
          folder: context.folder.path,
          port,
          overrides,
        }),
        logFile,
        graceMs: appGraceMs + killMarginMs,
      });
    },
  };
}
