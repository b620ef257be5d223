/** The entry point: reads the settings, connects, and starts the worker. Stops in reverse order. */
import { loadSettings } from '@windlass/config';
import { createDatabaseStore } from '@windlass/database-store';
import { createDeploymentStores } from '@windlass/deployment-store';
import { serveProbes } from '@windlass/http';
import { connectKube, toKubeconfigSource } from '@windlass/kube';
import { type AppContext, bootApp, createHealth } from '@windlass/lifecycle';
import { connectAppToNats, ensureStreams, workerStreams } from '@windlass/nats';
import { connectPostgres, createRecoveryStore, toPostgresOptions } from '@windlass/postgres';
import { createPreviewStore, createTeamStore } from '@windlass/team-store';
import { startWorker } from './app.ts';
import { settings as definition, type WorkerSettings } from './config.ts';

const loadedSettings = loadSettings(definition, { argv: process.argv.slice(2), env: process.env });
await bootApp('worker', loadedSettings, start);

async function start(context: AppContext<WorkerSettings>): Promise<void> {
  const { settings, lifetime, log, metrics } = context;
  const health = createHealth();
  const started = health.starting();
  await serveProbes(context, health);

  const postgres = await connectPostgres({ ...toPostgresOptions(settings), log, metrics });
  lifetime.onStop('postgres', postgres.close);
  health.readiness('postgres', postgres.ping);

  const bus = await connectAppToNats(context);
  lifetime.onStop('nats', bus.close);
  health.readiness('nats', bus.check);

  const kube = await connectKube({ ...toKubeconfigSource(settings), log, metrics });
  lifetime.onStop('kubernetes', kube.close);
  health.readiness('kubernetes', () => kube.version());

  const { natsSubjectPrefix, natsStreamReplicas } = settings;
  await ensureStreams(bus, workerStreams(natsSubjectPrefix, natsStreamReplicas));
  const stores = createDeploymentStores(postgres);
  const databases = createDatabaseStore(postgres);
  const teams = createTeamStore(postgres);
  const previews = createPreviewStore(postgres);
  const recovery = createRecoveryStore(postgres);
  startWorker({ ...context, ...stores, databases, teams, previews, recovery, bus, kube });
  started();
}
