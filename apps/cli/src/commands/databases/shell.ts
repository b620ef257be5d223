/**
 * `db shell` and `db port-forward`: connect the engine's own clients, such as psql, to a database.
 * `db shell` starts the client. `db port-forward` opens a tunnel, and prints how to start one.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { constants } from 'node:os';
import { bodyOf } from '@windlass/api-client';
import { raceDeadline } from '@windlass/base';
import { formatIdentifier, routeRoles } from '@windlass/team-model';
import { Failure, getRootMessage } from '../../failure.ts';
import type { Session } from '../../session.ts';
import { commandLine, quote } from '../../text/next-steps.ts';
import { resolveName, withId } from '../names.ts';
import { ANY_FREE_PORT, keepOpen, startTunnel, type Tunnel } from '../pods/tunnel.ts';

export type LoginOptions = { readonly readOnly?: true };

/** `client` replaces the engine's usual program, for example with pg_dump. */
export type ShellOptions = LoginOptions & { readonly client?: string };

type Address = { readonly host: string; readonly port: number };

type Database = {
  readonly id: string;
  readonly name: string;
  /** The program that talks to its engine. */
  readonly client: Client;
  /** The name that the engine knows, such as `postgres`. Null for Redis, which has none. */
  readonly nameInEngine: string | null;
  /** The engine's port inside the cluster. */
  readonly port: number;
  /** Its address outside the cluster, if it has one. */
  readonly external: Address | null;
  /** The API's WebSocket to the database. */
  readonly tunnelPath: string;
  readonly credentialsRoute: 'credentials' | 'read-only/credentials';
};

type Client = {
  readonly program: string;
  /** Other users of the machine can see a program's arguments, but not its environment. */
  readonly passwordVariable: string;
  readonly toArguments: (login: Record<'host' | 'port' | 'user' | 'name', string>) => string[];
};

const clientsByEngine = {
  postgres: {
    program: 'psql',
    passwordVariable: 'PGPASSWORD',
    toArguments: ({ host, port, user, name }) => ['-h', host, '-p', port, '-U', user, '-d', name],
  },
  mysql: {
    program: 'mysql',
    passwordVariable: 'MYSQL_PWD',
    // Without --no-defaults, a password in ~/.my.cnf would take precedence over the variable. The
    // name is a plain argument, because mysqldump has no option for it.
    toArguments: ({ host, port, user, name }) => {
      return ['--no-defaults', '-h', host, '-P', port, '-u', user, name];
    },
  },
  redis: {
    program: 'redis-cli',
    passwordVariable: 'REDISCLI_AUTH',
    toArguments: ({ host, port }) => ['-h', host, '-p', port],
  },
} satisfies Record<string, Client>;

/** Behind a firewall, connecting hangs. In this time, TCP sends its first packet three times. */
const CONNECT_DEADLINE_MS = 4_000;
/** Each failed client waits this long, also after a mistake in its SQL. Most causes show sooner. */
const CAUSE_WAIT_MS = 3_000;
/** A tunnel to port 5432 listens on 15432, because a PostgreSQL on this machine may use 5432. */
const LOCAL_PORT_OFFSET = 10_000;
/** As in a shell, a program that was killed has this exit code plus the number of the signal. */
const KILLED_EXIT_CODE_BASE = 128;

/** `db shell`. Returns the client's exit code. */
export async function shell(
  session: Session,
  nameOrId: string,
  extraArgs: string[],
  options: ShellOptions,
): Promise<number> {
  const database = await findDatabase(session, nameOrId, options);
  const { address, tunnel } = await openRoute(session, database);
  try {
    const { args, password } = await readLogin(session, database, address);
    const env = {
      ...session.io.env,
      // These two would override the host in the arguments.
      PGHOSTADDR: undefined,
      PGSERVICE: undefined,
      [database.client.passwordVariable]: password,
    };
    const program = options.client ?? database.client.program;
    const exitCode = await runClient(program, [...args, ...extraArgs], env);
    if (exitCode !== 0 && tunnel !== null) {
      await raceDeadline(tunnel.waitForCauses(), CAUSE_WAIT_MS, () => undefined);
    }
    return exitCode;
  } finally {
    tunnel?.stop();
  }
}

/** `db port-forward`. Runs until Ctrl+C, and returns the exit code. */
export async function forwardDatabase(
  session: Session,
  nameOrId: string,
  localPort: number | undefined,
  options: LoginOptions,
): Promise<number> {
  const database = await findDatabase(session, nameOrId, options);
  const { name, client, port, tunnelPath } = database;
  const tunnel = await startTunnel(session, tunnelPath, localPort ?? port + LOCAL_PORT_OFFSET);
  try {
    const { args } = await readLogin(session, database, tunnel);
    return await keepOpen(session, tunnel, `database ${formatIdentifier(name)}`, [
      `  connect:  ${[client.program, ...args].map(quote).join(' ')}`,
      `  password: ${commandLine(session.endpoint, 'get', 'credentials', { name }, options.readOnly && '--read-only')}`,
    ]);
  } finally {
    tunnel.stop();
  }
}

/** @throws Failure if the database is halted, or its names aren't safe to pass to a client */
async function findDatabase(
  session: Session,
  nameOrId: string,
  { readOnly }: LoginOptions,
): Promise<Database> {
  const { api, endpoint } = session;
  const role = readOnly ? routeRoles.getReadOnlyCredentials : routeRoles.getDatabaseCredentials;
  const id = await resolveName(session, 'database', nameOrId, role);
  const { name, engine, namespace, healthStatus } = await bodyOf(
    api.GET('/api/v1/databases/{id}', withId(id)),
  );
  if (healthStatus === 'halted') {
    const notes = [`next: ${commandLine(endpoint, 'db', 'resume', { name })}`];
    throw new Failure('conflict', `Database ${formatIdentifier(name)} is halted.`, { notes });
  }
  const connection = await bodyOf(api.GET('/api/v1/databases/{id}/connection', withId(id)));
  const { host, port, external, database: nameInEngine } = connection;
  if (![host, String(port), namespace, nameInEngine ?? ''].every(isPlainWord)) {
    throw new Failure(
      'conflict',
      'The host or the name of this database has unexpected characters.',
    );
  }
  const prefix = readOnly ? 'read-only/' : '';
  const tunnelPath = `databases/${encodeURIComponent(id)}/${prefix}tunnel`;
  return {
    id,
    name,
    client: clientsByEngine[engine],
    nameInEngine,
    port,
    external,
    tunnelPath,
    credentialsRoute: `${prefix}credentials`,
  };
}

/** A client would read a leading `-` as an option. psql also reads options from `a=b` or a URL. */
function isPlainWord(text: string): boolean {
  return /^(?!-)[\w.-]*$/.test(text);
}

/** Uses the database's external address if this machine can reach it, and a tunnel otherwise. */
async function openRoute(
  session: Session,
  { external, tunnelPath }: Database,
): Promise<{ readonly address: Address; readonly tunnel: Tunnel | null }> {
  if (external !== null && (await isReachable(external))) {
    return { address: external, tunnel: null };
  }
  const tunnel = await startTunnel(session, tunnelPath, ANY_FREE_PORT);
  return { address: tunnel, tunnel };
}

async function isReachable(address: Address): Promise<boolean> {
  const socket = connect(address);
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(CONNECT_DEADLINE_MS) });
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}

/**
 * Returns the client's arguments and the password. Reading the credentials is audited, so call this
 * last, when the database is known to be reachable.
 */
async function readLogin(
  { api }: Session,
  database: Database,
  address: Address,
): Promise<{ readonly args: string[]; readonly password: string }> {
  const { username, password } = await bodyOf(
    api.GET(`/api/v1/databases/{id}/${database.credentialsRoute}`, withId(database.id)),
  );
  const args = database.client.toArguments({
    host: address.host,
    port: String(address.port),
    user: username,
    name: database.nameInEngine ?? '',
  });
  return { args, password };
}

/** Runs the client in this terminal, and returns its exit code. */
async function runClient(program: string, args: string[], env: NodeJS.ProcessEnv): Promise<number> {
  const child = spawn(program, args, { env, stdio: 'inherit' });
  // Ctrl+C must not end this process. The terminal also sends it to the client, where it only
  // cancels a query. SIGTERM reaches this process alone, so it is passed on.
  const handleSignal = (signal: NodeJS.Signals) => {
    if (signal === 'SIGTERM') child.kill(signal);
  };
  process.on('SIGINT', handleSignal).on('SIGTERM', handleSignal);
  try {
    await once(child, 'exit');
    return getExitCode(child);
  } catch (error) {
    const notes = [`Install ${program}, and add it to your PATH.`];
    throw new Failure('usage', `Cannot run ${program}: ${getRootMessage(error)}.`, { notes });
  } finally {
    process.off('SIGINT', handleSignal).off('SIGTERM', handleSignal);
  }
}

function getExitCode({ exitCode, signalCode }: ChildProcess): number {
  if (signalCode !== null) return KILLED_EXIT_CODE_BASE + constants.signals[signalCode];
  return exitCode ?? 1;
}
