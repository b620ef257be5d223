/** The entry point: runs a worker, which stops in reverse order, or the command `rewind`. */
import { loadSettings } from '@windlass/config';
import { serveProbes } from '@windlass/http';
import { connectKube, toKubeconfigSource } from '@windlass/kube';
import { type AppContext, bootApp, createHealth } from '@windlass/lifecycle';
import { connectAppToNats } from '@windlass/nats';
import { startLeaseConsumer } from './app.ts';
import { settings as definition, type LeaseConsumerSettings } from './config.ts';
import { runRewindCommand } from './rewind/command.ts';

const argv = process.argv.slice(2);
if (argv[0] === 'rewind') {
  process.exitCode = await runRewindCommand(argv.slice(1), () =>
    loadSettings(definition, { argv: [], env: process.env }),
  );
} else {
  await bootApp('lease-consumer', loadSettings(definition, { argv, env: process.env }), start);
}

async function start(context: AppContext<LeaseConsumerSettings>): Promise<void> {
  const { settings, lifetime, log, metrics } = context;
  const health = createHealth();
  const started = health.starting();
  await serveProbes(context, health);

  const bus = await connectAppToNats(context);
  lifetime.onStop('nats', bus.close);
  health.readiness('nats', bus.check);

  const kube =
    settings.statefulSetNamespace === null
      ? null
      : await connectKube({ ...toKubeconfigSource(settings), log, metrics });
  if (kube !== null) lifetime.onStop('kubernetes', kube.close);

  await startLeaseConsumer({ settings, bus, kube, log, metrics, health, lifetime });
  started();
}
