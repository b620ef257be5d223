/** The entry point: reads the settings, connects, and starts the API. Stops in reverse order. */
import { loadSettings } from '@windlass/config';
import { type AppContext, bootApp } from '@windlass/lifecycle';
import { type Bus, connectAppToNats } from '@windlass/nats';
import { startApi } from './app.ts';
import { type ApiSettings, settings as definition } from './config.ts';
import { connectApi } from './connect.ts';

/** Timeout of one attempt. The API runs without NATS, and retries. */
const natsConnectDeadlineMs = 10_000;

const settings = loadSettings(definition, { argv: process.argv.slice(2), env: process.env });
await bootApp('api', settings, start);

async function start(context: AppContext<ApiSettings>): Promise<void> {
  const { stores, health, kube } = await connectApi(context);
  await startApi({ ...context, ...stores, health, kube, connectBus: createBusConnector(context) });
}

function createBusConnector(context: AppContext<ApiSettings>): () => Promise<Bus> {
  let bus: Bus | null = null;
  context.lifetime.onStop('nats', async () => bus?.close());
  return async () => {
    bus = await connectAppToNats({ ...context, connectDeadlineMs: natsConnectDeadlineMs });
    return bus;
  };
}
