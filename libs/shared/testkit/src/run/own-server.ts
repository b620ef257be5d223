/** Servers for a single test, which can stop, pause, kill and restart them. */
import { join } from 'node:path';
import type { ServerOptions } from '../servers/types.ts';
import { temporaryFolder } from './folder.ts';

export type OwnServer<Server> = {
  /** The current server. `restart` replaces it. */
  readonly current: () => Server;
  /** Stops the server if it runs, and starts it again with the same port and data. */
  readonly restart: () => Promise<Server>;
  /** Stops the server and deletes its data. */
  readonly drop: () => Promise<void>;
};

/** `await ownServer(startNats, {})`. Takes the launcher's options. fsync is off by default. */
export async function ownServer<
  Server extends { readonly port: number; readonly stop: () => Promise<void> },
  More extends object = object,
>(
  start: (options: ServerOptions & More) => Promise<Server>,
  options: Partial<ServerOptions> & More,
): Promise<OwnServer<Server>> {
  const folder = temporaryFolder();
  const startOn = (port: number) =>
    start({
      dataDir: join(folder.path, 'data'),
      logFile: join(folder.path, 'server.log'),
      durable: false,
      ...options,
      port,
    });
  let server = await startOn(options.port ?? 0).catch((error: unknown) => {
    folder.remove();
    throw error;
  });
  return {
    current: () => server,
    restart: async () => {
      await server.stop();
      server = await startOn(server.port);
      return server;
    },
    drop: async () => {
      await server.stop();
      folder.remove();
    },
  };
}
