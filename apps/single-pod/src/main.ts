/**
 * Runs the API, worker, watcher and reconciler in one process. They share one connection pool to
 * PostgreSQL, one connection to NATS and one Kubernetes client. If the API fails, the process
 * exits. The other components restart independently. The commands of the reconciler, such as
 * `--leader`, work here too.
 */
import { once } from 'node:events';
import { startApi } from '@windlass/app-api';
import { isCommand, runCommand, startReconciler } from '@windlass/app-reconciler';
import { startWatcher } from '@windlass/app-watcher';
import { startWorker } from '@windlass/app-worker';
import { loadSettings } from '@windlass/config';
import { createDatabaseStore, createReconcilerStore } from '@windlass/database-store';
import { createDeploymentStores } from '@windlass/deployment-store';
import { connectKube, type KubeClient, KubeconfigError, toKubeconfigSource } from '@windlass/kube';
import {
  type AppContext,
  bootApp,
  createHealth,
  type Health,
  type Scope,
  startComponent,
} from '@windlass/lifecycle';
import { type Bus, connectNats, toNatsOptions } from '@windlass/nats';
import {
  connectPostgres,
  createJournal,
  createRecoveryStore,
  createTeamStore,
  readInstallation,
  toPostgresOptions,
} from '@windlass/postgres';
import { settings as definition, type SinglePodSettings } from './config.ts';

const argv = process.argv.slice(2);
const [command = ''] = argv;
if (isCommand(command)) {
  await runCommand(command, loadSettings(definition, { argv: argv.slice(1), env: process.env }));
} else {
  await bootApp('single-pod', loadSettings(definition, { argv, env: process.env }), start);
}

async function start(context: AppContext<SinglePodSettings>): Promise<void> {
  const { settings, scope, metrics } = context;
  const createChildLog = (part: string) => context.log.child({ part });
  const health = createHealth();
  const postgres = await connectPostgres({
    ...toPostgresOptions(settings),
    log: context.log,
    metrics,
  });
  scope.onStop('postgres', postgres.close);
  health.readiness('postgres', postgres.ping);
  const stores = createDeploymentStores(postgres);
  const databases = createDatabaseStore(postgres);
  const teams = createTeamStore(postgres);
  const kube = await connectCluster(context);

  health.liveness('api', () => undefined);
  const log = createChildLog('api');
  const journal = createJournal(postgres);
  const recovery = createRecoveryStore(postgres);
  const api = await startApi({
    settings,
    scope,
    log,
    metrics,
    health,
    ...stores,
    installation: () => readInstallation(postgres),
    journal,
    databases,
    teams,
    recovery,
    connectBus: createBusConnector(context),
    kube,
  });
  if (kube === null) return;

  const part = (
    name: string,
    log: AppContext<SinglePodSettings>['log'],
    start: (scope: Scope, health: Health) => Promise<void>,
  ) => startComponent({ name, scope, health, log, start });
  // A restart doesn't fix NATS, and would stop the API too. So these components wait instead of
  // failing.
  const stopped = once(scope.signal, 'abort').then(() => null);
  const usableBus = Promise.race([api.usableBus, stopped]);
  part('workers', createChildLog('worker'), async (componentScope) => {
    const bus = await usableBus;
    if (bus === null) return;
    const log = createChildLog('worker');
    startWorker({
      ...stores,
      settings,
      databases,
      teams,
      recovery,
      bus,
      kube,
      log,
      metrics,
      scope: componentScope,
    });
  });
  part('watcher', createChildLog('watcher'), async (componentScope, componentHealth) => {
    const bus = await usableBus;
    if (bus === null) return;
    const log = createChildLog('watcher');
    // Without the cluster, the API still accepts requests. So it must stay ready.
    const health = { ...componentHealth, readiness: componentHealth.optional };
    startWatcher({ settings, bus, kube, log, metrics, health, scope: componentScope });
  });
  part('reconciler', createChildLog('reconciler'), async (componentScope) => {
    const log = createChildLog('reconciler');
    const reconcilerStore = createReconcilerStore(postgres);
    startReconciler({
      settings,
      store: reconcilerStore,
      kube,
      log,
      metrics,
      scope: componentScope,
    });
  });
}

/** One connection for all components. The API accepts requests before it is established. */
function createBusConnector({
  app,
  settings,
  scope,
  log,
  metrics,
}: AppContext<SinglePodSettings>): () => Promise<Bus> {
  let connecting: Promise<Bus> | null = null;
  scope.onStop('nats', async () => (await connecting?.catch(() => null))?.close());
  return () => {
    const options = { ...toNatsOptions(settings), name: app, log, metrics, signal: scope.signal };
    connecting ??= connectNats(options).catch((error: unknown) => {
      connecting = null;
      throw error;
    });
    return connecting;
  };
}

/** Null without access to a cluster. This process then only accepts requests. */
async function connectCluster({
  settings,
  scope,
  log,
  metrics,
}: AppContext<SinglePodSettings>): Promise<KubeClient | null> {
  try {
    const kube = await connectKube({ ...toKubeconfigSource(settings), log, metrics });
    scope.onStop('kubernetes', kube.close);
    return kube;
  } catch (error) {
    if (!(error instanceof KubeconfigError)) throw error;
    log.warn('cluster_access_missing', { error });
    return null;
  }
}
