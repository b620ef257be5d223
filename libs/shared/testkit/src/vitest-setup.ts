/** Vitest's global setup for integration tests: starts the broker before any worker. */
import { startBroker } from './run/broker.ts';
import { brokerVariable } from './run/broker-client.ts';

export default async function setup(): Promise<() => Promise<void>> {
  const broker = await startBroker();
  process.env[brokerVariable] = broker.url;
  return async () => {
    delete process.env[brokerVariable];
    await broker.close();
  };
}
