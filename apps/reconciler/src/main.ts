/** The entry point: runs a command, or starts the reconciler. Stops in reverse order. */
import { loadSettings } from '@windlass/config';
import { createReconcilerStore } from '@windlass/database-store';
import { serveProbes } from '@windlass/http';
import { connectKube, toKubeconfigSource } from '@windlass/kube';
import { type AppContext, bootApp, createHealth } from '@windlass/lifecycle';
import { connectPostgres, toPostgresOptions } from '@windlass/postgres';
import { startReconciler } from './app.ts';
import { isCommand, runCommand } from './commands.ts';
import { settings as definition, type ReconcilerSettings } from './config.ts';

const argv = process.argv.slice(2);
const [command = ''] = argv;
if (isCommand(command)) {
  const settings = loadSettings(definition, { argv: argv.slice(1), env: process.env });
  await runCommand(command, settings);
} else {
  const settings = loadSettings(definition, { argv, env: process.env });
  await bootApp('reconciler', settings, start);
}

async function start(context: AppContext<ReconcilerSettings>): Promise<void> {
  const { settings, lifetime, log, metrics } = context;
  const health = createHealth();
  await serveProbes(context, health);

  const postgres = await connectPostgres({ ...toPostgresOptions(settings), log, metrics });
  lifetime.onStop('postgres', postgres.close);
  health.readiness('postgres', postgres.ping);

  const kube = await connectKube({ ...toKubeconfigSource(settings), log, metrics });
  lifetime.onStop('kubernetes', kube.close);
  health.readiness('kubernetes', () => kube.version());

  const store = createReconcilerStore(postgres);
  startReconciler({ settings, store, kube, log, metrics, lifetime });
}
