/**
 * Runs the API, worker, watcher and reconciler in one process. They share one connection pool to
 * PostgreSQL, one connection to NATS and one Kubernetes client. If the API fails, the process
 * exits. The other components restart independently. The commands of the reconciler, such as
 * `--leader`, work here too.
 */
import { once } from 'node:events';
import { connectApi, startApi } from '@windlass/app-api';
import { isCommand, runCommand, startReconciler } from '@windlass/app-reconciler';
import { startWatcher } from '@windlass/app-watcher';
import { startWorker } from '@windlass/app-worker';
import { loadSettings } from '@windlass/config';
import { createReconcilerStore } from '@windlass/database-store';
import { type AppContext, bootApp, type Health, startComponent } from '@windlass/lifecycle';
import { type Bus, connectAppToNats } from '@windlass/nats';
import { settings as definition, type SinglePodSettings } from './config.ts';

const argv = process.argv.slice(2);
const [command = ''] = argv;
if (isCommand(command)) {
  await runCommand(command, loadSettings(definition, { argv: argv.slice(1), env: process.env }));
} else {
  await bootApp('single-pod', loadSettings(definition, { argv, env: process.env }), start);
}

async function start(context: AppContext<SinglePodSettings>): Promise<void> {
  const { settings, lifetime, metrics } = context;
  const { postgres, stores, health, kube } = await connectApi(context);
  const shared = { ...stores, settings, metrics };

  const apiLog = context.log.child({ part: 'api' });
  const connectBus = createBusConnector(context);
  const hasWorkers = kube !== null;
  const api = await startApi({
    ...shared,
    lifetime,
    log: apiLog,
    health,
    connectBus,
    kube,
    hasWorkers,
  });
  if (!hasWorkers) return;

  const startPart = (
    name: string,
    part: string,
    run: (own: Pick<typeof context, 'lifetime' | 'log'>, health: Health) => Promise<void>,
  ) => {
    const log = context.log.child({ part });
    return startComponent({
      name,
      lifetime,
      health,
      log,
      start: (ownLifetime, ownHealth) => run({ lifetime: ownLifetime, log }, ownHealth),
    });
  };
  // A restart doesn't fix NATS, and would stop the API too. So these components wait instead of
  // failing.
  const stopped = once(lifetime.signal, 'abort').then(() => null);
  const usableBus = Promise.race([api.usableBus, stopped]);
  startPart('workers', 'worker', async (own) => {
    const bus = await usableBus;
    if (bus !== null) startWorker({ ...shared, ...own, bus, kube });
  });
  startPart('watcher', 'watcher', async (own, componentHealth) => {
    const bus = await usableBus;
    // Without the cluster, the API still accepts requests. So it must stay ready.
    const optionalHealth = { ...componentHealth, readiness: componentHealth.optional };
    if (bus !== null)
      startWatcher({ ...own, settings, metrics, bus, kube, health: optionalHealth });
  });
  startPart('reconciler', 'reconciler', async (own) => {
    startReconciler({ ...own, settings, metrics, store: createReconcilerStore(postgres), kube });
  });
}

/** One connection for all components. The API accepts requests before it is established. */
function createBusConnector(context: AppContext<SinglePodSettings>): () => Promise<Bus> {
  let connecting: Promise<Bus> | null = null;
  context.lifetime.onStop('nats', async () => (await connecting?.catch(() => null))?.close());
  return () => {
    connecting ??= connectAppToNats(context).catch((error: unknown) => {
      connecting = null;
      throw error;
    });
    return connecting;
  };
}
