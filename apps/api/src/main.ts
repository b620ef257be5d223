/** The entry point: reads the settings, connects, and starts the API. Stops in reverse order. */
import { loadSettings } from '@windlass/config';
import { createDatabaseStore } from '@windlass/database-store';
import { createDeploymentStores } from '@windlass/deployment-store';
import { connectKube, type KubeClient, KubeconfigError, toKubeconfigSource } from '@windlass/kube';
import { type AppContext, bootApp, createHealth } from '@windlass/lifecycle';
import { type Bus, connectNats, toNatsOptions } from '@windlass/nats';
import {
  connectPostgres,
  createJournal,
  createRecoveryStore,
  createTeamStore,
  readInstallation,
  toPostgresOptions,
} from '@windlass/postgres';
import { startApi } from './app.ts';
import { type ApiSettings, settings as definition } from './config.ts';

/** Timeout of one attempt. The API runs without NATS, and retries. */
const natsConnectDeadlineMs = 10_000;

const settings = loadSettings(definition, { argv: process.argv.slice(2), env: process.env });
await bootApp('api', settings, start);

async function start(context: AppContext<ApiSettings>): Promise<void> {
  const { settings, scope, log, metrics } = context;
  const postgres = await connectPostgres({ ...toPostgresOptions(settings), log, metrics });
  scope.onStop('postgres', postgres.close);
  const health = createHealth();
  health.readiness('postgres', postgres.ping);
  await startApi({
    settings,
    scope,
    log,
    metrics,
    ...createDeploymentStores(postgres),
    installation: () => readInstallation(postgres),
    recovery: createRecoveryStore(postgres),
    journal: createJournal(postgres),
    databases: createDatabaseStore(postgres),
    teams: createTeamStore(postgres),
    health,
    connectBus: busConnector(context),
    kube: await connectCluster(context),
  });
}

function busConnector(context: AppContext<ApiSettings>): () => Promise<Bus> {
  const { app, settings, scope, log, metrics } = context;
  let bus: Bus | null = null;
  scope.onStop('nats', async () => bus?.close());
  return async () => {
    bus = await connectNats({
      ...toNatsOptions(settings),
      name: app,
      log,
      metrics,
      connectDeadlineMs: natsConnectDeadlineMs,
      signal: scope.signal,
    });
    return bus;
  };
}

/** Null without access to a cluster, which most of the API doesn't need. */
async function connectCluster(context: AppContext<ApiSettings>): Promise<KubeClient | null> {
  const { settings, scope, log, metrics } = context;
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
