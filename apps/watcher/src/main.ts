/** The entry point: reads the settings, connects, starts the watcher. Stops in reverse order. */
import { loadSettings } from '@windlass/config';
import { serveProbes } from '@windlass/http';
import { connectKube, toKubeconfigSource } from '@windlass/kube';
import { type AppContext, bootApp, createHealth } from '@windlass/lifecycle';
import { connectAppToNats, ensureStreams, workerStreams } from '@windlass/nats';
import { startWatcher } from './app.ts';
import { settings as definition, type WatcherSettings } from './config.ts';

const loadedSettings = loadSettings(definition, { argv: process.argv.slice(2), env: process.env });
await bootApp('watcher', loadedSettings, start);

async function start(context: AppContext<WatcherSettings>): Promise<void> {
  const { settings, lifetime, log, metrics } = context;
  const health = createHealth();
  const started = health.starting();
  await serveProbes(context, health);

  const bus = await connectAppToNats(context);
  lifetime.onStop('nats', bus.close);
  health.readiness('nats', bus.check);

  const kube = await connectKube({ ...toKubeconfigSource(settings), log, metrics });
  lifetime.onStop('kubernetes', kube.close);

  const { natsSubjectPrefix, natsStreamReplicas } = settings;
  await ensureStreams(bus, workerStreams(natsSubjectPrefix, natsStreamReplicas));
  startWatcher({ settings, bus, kube, log, metrics, health, lifetime });
  started();
}
