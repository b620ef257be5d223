/**
 * Starts the machine's PgBouncer in front of a PostgreSQL server, with its default settings.
 *
 * Below dataDir: `pgbouncer.ini`, `users.txt`.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { required } from '@windlass/base';
import { findPgBouncer } from '../installed-programs.ts';
import { portOrFree } from './ports.ts';
import { launch, tryConnect } from './postgres.ts';
import { changeOwner, postgresUser } from './postgres-user.ts';
import { logSize, retryTakenPort, whenReady } from './starting.ts';
import type { PgBouncerOptions, RunningPostgres } from './types.ts';

/** @throws ServerStartError with the end of the server's log */
export function startPgBouncer(options: PgBouncerOptions): Promise<RunningPostgres> {
  return retryTakenPort(options.port, () => startOnce(options));
}

async function startOnce(options: PgBouncerOptions): Promise<RunningPostgres> {
  const program = required(findPgBouncer(), 'PgBouncer');
  mkdirSync(options.dataDir, { recursive: true });
  // Like PostgreSQL, it doesn't run as root.
  const user = postgresUser([options.dataDir, program]);
  const write = (name: string, lines: readonly string[]) => {
    const file = join(options.dataDir, name);
    writeFileSync(file, `${lines.join('\n')}\n`, { mode: 0o600 });
    changeOwner(user, file);
    return file;
  };
  const port = await portOrFree(options.port);
  const url = new URL(options.serverUrl);
  const configFile = write('pgbouncer.ini', [
    '[databases]',
    `* = host=${url.hostname} port=${url.port}`,
    '[pgbouncer]',
    'listen_addr = 127.0.0.1',
    `listen_port = ${port}`,
    'unix_socket_dir =',
    'auth_type = scram-sha-256',
    `auth_file = ${write('users.txt', [`"${url.username}" "${url.password}"`])}`,
    `pool_mode = ${options.poolMode}`,
  ]);
  url.port = String(port);
  const logOffset = logSize(options.logFile);
  // SIGINT would wait for the clients.
  const server = await launch('pgbouncer', program, options, user, [configFile], 'SIGTERM');
  await whenReady({
    process: server,
    logOffset,
    deadlineMs: options.startDeadlineMs,
    signal: options.signal,
    check: async () => {
      const client = await tryConnect(url.href);
      await client?.end();
      return client !== null;
    },
  });
  return { url: url.href, port, process: server, stop: async () => void (await server.stop()) };
}
