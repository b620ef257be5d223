/**
 * Runs the API, worker, watcher and reconciler in one process. They share one connection pool to
 * PostgreSQL, one connection to NATS and one Kubernetes client. If the API fails, the process ends.
 * The other parts restart on their own. The commands of the reconciler, such as `--leader`, work
 * here too.
 */
import { once } from 'node:events';
import { startApi } from '@windlass/app-api';
import { isCommand, runCommand, startReconciler } from '@windlass/app-reconciler';
import { startWatcher } from '@windlass/app-watcher';
import { startWorker } from '@windlass/app-worker';
import { loadSettings } from '@windlass/config';
import { createDatabaseStore, createReconcilerStore } from '@windlass/database-store';
import { createDeploymentStores } from '@windlass/deployment-store';
import { connectKube, type KubeClient, KubeconfigError, kubeconfigSourceOf } from '@windlass/kube';
import {
  type AppContext,
  bootApp,
  createHealth,
  type Health,
  type Scope,
  startComponent,
} from '@windlass/lifecycle';
import { type Bus, connectNats, natsOptionsOf } from '@windlass/nats';
import {
  connectPostgres,
  createJournal,
  createRecoveryStore,
  createTeamStore,
  postgresOptionsOf,
  readInstallation,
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
  const logOf = (part: string) => context.log.child({ part });
  const health = createHealth();
  const postgres = await connectPostgres({
    ...postgresOptionsOf(settings),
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
  const log = logOf('api');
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
    connectBus: busConnector(context),
    kube,
  });
  if (kube === null) return;

  const part = (
    name: string,
    log: AppContext<SinglePodSettings>['log'],
    start: (scope: Scope, health: Health) => Promise<void>,
  ) => startComponent({ name, scope, health, log, start });
  // A restart doesn't fix NATS, and would stop the API too. So these parts wait, and don't fail.
  const stopped = once(scope.signal, 'abort').then(() => null);
  const usableBus = Promise.race([api.usableBus, stopped]);
  part('workers', logOf('worker'), async (componentScope) => {
    const bus = await usableBus;
    if (bus === null) return;
    const log = logOf('worker');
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
  part('watcher', logOf('watcher'), async (componentScope, componentHealth) => {
    const bus = await usableBus;
    if (bus === null) return;
    const log = logOf('watcher');
    // Without the cluster, the API still accepts requests. So it must stay ready.
    const health = { ...componentHealth, readiness: componentHealth.optional };
    startWatcher({ settings, bus, kube, log, metrics, health, scope: componentScope });
  });
  part('reconciler', logOf('reconciler'), async (componentScope) => {
    const log = logOf('reconciler');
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

/** One connection for all parts. The API accepts requests before it is established. */
function busConnector({
  app,
  settings,
  scope,
  log,
  metrics,
}: AppContext<SinglePodSettings>): () => Promise<Bus> {
  let connecting: Promise<Bus> | null = null;
  scope.onStop('nats', async () => (await connecting?.catch(() => null))?.close());
  return () => {
    const options = { ...natsOptionsOf(settings), name: app, log, metrics, signal: scope.signal };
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
    const kube = await connectKube({ ...kubeconfigSourceOf(settings), log, metrics });
    scope.onStop('kubernetes', kube.close);
    return kube;
  } catch (error) {
    if (!(error instanceof KubeconfigError)) throw error;
    log.warn('cluster_access_missing', { error });
    return null;
  }
}
