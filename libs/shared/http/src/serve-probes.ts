/** A server that only has probes and metrics. */
import type { AppContext, BootSettings, Health } from '@windlass/lifecycle';
import { closeHttpServer } from './close.ts';
import type { ProbeOptions } from './probes.ts';
import { createHttpServer, type Listening, listen } from './server.ts';

type ProbesContext = Pick<AppContext<BootSettings>, 'app' | 'lifetime' | 'log' | 'metrics'> & {
  /** As in `httpSettings` from @windlass/config. */
  readonly settings: { readonly httpHost: string; readonly httpPort: number };
};

/** Short, because probes and scrapes can be interrupted. */
const closeDeadlineMs = 1_000;

/**
 * Listens until the app stops. An app without another HTTP server starts this first, so that probes
 * get responses while the rest of the app starts and stops. Rejects if the address isn't available.
 *
 * @param info more data for `/actuator/info`
 */
export async function serveProbes(
  { app, settings, lifetime, log, metrics }: ProbesContext,
  health: Health,
  info?: ProbeOptions['info'],
  hasStarted?: ProbeOptions['hasStarted'],
): Promise<Listening> {
  const server = createHttpServer({ app, log, metrics, health, info, hasStarted });
  lifetime.onStop('http', () => closeHttpServer(server, closeDeadlineMs));
  const listening = await listen(server, { host: settings.httpHost, port: settings.httpPort });
  log.info('listening', { url: listening.url });
  return listening;
}
