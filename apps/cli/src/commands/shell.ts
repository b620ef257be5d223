/** `db shell` and `db port-forward`: connect the engine's own clients to a database. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { constants } from 'node:os';
import { bodyOf } from '@windlass/api-client';
import { formatIdentifier } from '@windlass/base';
import { Failure, getRootMessage } from '../failure.ts';
import type { Session } from '../session.ts';
import { commandLine, quote } from '../text/next-steps.ts';
import { resolveName, withId } from './names.ts';
import { keepOpen, startTunnel } from './tunnel.ts';

export type ShellOptions = { readonly client?: string };

type Address = { readonly host: string; readonly port: number };

/** A firewall drops packets silently. This leaves time for two retransmissions. */
const CONNECT_DEADLINE_MS = 4_000;

/** `options` take the host, the port, the user and the database, in this order. */
const clients = {
  postgres: { command: ['psql'], variable: 'PGPASSWORD', options: ['-h', '-p', '-U', '-d'] },
  // A password in ~/.my.cnf would take precedence over the variable.
  mysql: {
    command: ['mysql', '--no-defaults'],
    variable: 'MYSQL_PWD',
    // mysqldump has no option for the database.
    options: ['-h', '-P', '-u', ''],
  },
  redis: { command: ['redis-cli'], variable: 'REDISCLI_AUTH', options: ['-h', '-p'] },
} as const;

async function findDatabase(session: Session, text: string) {
  const { api, endpoint } = session;
  const id = await resolveName(session, 'database', text);
  const { name, engine, namespace, healthStatus } = await bodyOf(
    api.GET('/api/v1/databases/{id}', withId(id)),
  );
  if (healthStatus === 'halted') {
    const notes = [`next: ${commandLine(endpoint, 'db', 'resume', { name })}`];
    throw new Failure('conflict', `Database ${formatIdentifier(name)} is halted.`, { notes });
  }
  const connection = await bodyOf(api.GET('/api/v1/databases/{id}/connection', withId(id)));
  const { host, port, external, database } = connection;
  // psql would read a name with `=` or a URL as connection options.
  if (![host, port, namespace, database ?? ''].every((each) => /^(?!-)[\w.-]*$/.test(String(each))))
    throw new Failure(
      'conflict',
      'The host or the name of this database has unexpected characters.',
    );
  const { command, variable, options } = clients[engine];
  // Reading the credentials is audited, so it comes last.
  const logIn = async (address: Address, program: string = command[0]) => {
    const login = await bodyOf(api.GET('/api/v1/databases/{id}/credentials', withId(id)));
    const values = [address.host, address.port, login.username, database];
    const args = options.flatMap((option, index) => [option || [], String(values[index])].flat());
    return { words: [program, ...command.slice(1), ...args], env: { [variable]: login.password } };
  };
  return { name, port, external, logIn, path: `databases/${encodeURIComponent(id)}/tunnel` };
}

/** Returns the client's exit code. */
export async function shell(session: Session, text: string, args: string[], options: ShellOptions) {
  const { external, logIn, path } = await findDatabase(session, text);
  const isDirect = external !== null && (await isReachable(external));
  const address = isDirect ? { ...external, stop: null } : await startTunnel(session, path, 0);
  try {
    const { words, env } = await logIn(address, options.client);
    // Other users can see arguments, but not the environment. The PG variables would override the host.
    const inherited = { ...session.io.env, PGHOSTADDR: undefined, PGSERVICE: undefined };
    return await runClient([...words, ...args], { ...inherited, ...env });
  } finally {
    address.stop?.();
  }
}

export async function forwardDatabase(session: Session, text: string, local?: number) {
  const { name, port, logIn, path } = await findDatabase(session, text);
  // The engine's own port may belong to a server on this machine.
  const tunnel = await startTunnel(session, path, local ?? port + 10_000);
  try {
    return await keepOpen(session, tunnel, `database ${formatIdentifier(name)}`, [
      `  connect:  ${(await logIn(tunnel)).words.map(quote).join(' ')}`,
      `  password: ${commandLine(session.endpoint, 'get', 'credentials', { name })}`,
    ]);
  } finally {
    tunnel.stop();
  }
}

function isReachable(address: Address): Promise<boolean> {
  const socket = connect(address);
  return once(socket, 'connect', { signal: AbortSignal.timeout(CONNECT_DEADLINE_MS) })
    .then(Boolean, () => false)
    .finally(() => socket.destroy());
}

async function runClient([program = '', ...args]: readonly string[], env: NodeJS.ProcessEnv) {
  const child = spawn(program, args, { env, stdio: 'inherit' });
  // The terminal also sends Ctrl+C to the client, where it only cancels a query.
  const forward = (signal: NodeJS.Signals) => signal === 'SIGTERM' && child.kill(signal);
  process.on('SIGINT', forward).on('SIGTERM', forward);
  try {
    await once(child, 'exit');
    return child.signalCode === null
      ? (child.exitCode ?? 1)
      : 128 + constants.signals[child.signalCode];
  } catch (error) {
    const notes = [`Install ${program}, and add it to your PATH.`];
    throw new Failure('usage', `Cannot run ${program}: ${getRootMessage(error)}.`, { notes });
  } finally {
    process.off('SIGINT', forward).off('SIGTERM', forward);
  }
}
