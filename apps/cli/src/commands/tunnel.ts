/** `port-forward`. Each TCP connection chooses its pod, so a tunnel survives rollouts and failovers. */
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { assert, formatIdentifier } from '@windlass/base';
import { Failure, getRootMessage, isProblem, toFailure } from '../failure.ts';
import { INTERRUPTED } from '../interrupt.ts';
import type { Session } from '../session.ts';
import { openSocket, sendInput, toPodFailure } from '../socket.ts';
import { resolveName } from './names.ts';

export type Ports = { readonly local: number; readonly port: number };
type Tunnel = Awaited<ReturnType<typeof startTunnel>>;

const host = '127.0.0.1';
/** The API counts new connections per second. */
const RATE_WINDOW_MS = 1_000;

export async function forwardPort(session: Session, name: string, ports: Ports, pod?: string) {
  const id = await resolveName(session, 'deployment', name);
  const query = new URLSearchParams({ port: String(ports.port), ...(pod && { pod }) });
  const path = `deployments/${encodeURIComponent(id)}/tunnel?${query.toString()}`;
  const tunnel = await startTunnel(session, path, ports.local);
  return keepOpen(session, tunnel, `port ${ports.port} of ${formatIdentifier(id)}`);
}

export function keepOpen({ io, out }: Session, tunnel: Tunnel, what: string, hints: string[] = []) {
  const address = `${host}:${tunnel.port}`;
  const lines = [`Forwarding ${address} to ${what}. Press Ctrl+C to stop.`, ...hints];
  out.print({ data: { host, port: tunnel.port }, names: [address], lines });
  return new Promise<number>((resolve) => {
    io.onInterrupt(async () => {
      tunnel.stop();
      resolve(INTERRUPTED);
      return 'The tunnel is closed.';
    });
  });
}

/** @param port 0: any free one */
export async function startTunnel(session: Session, path: string, port: number) {
  // A first connection, so that missing rights fail the command instead of its clients.
  for await (const _ of (await openSocket(session, path)).messages) break;
  const open = new Set<Socket>();
  const server = createServer({ noDelay: true }, (local) => {
    open.add(local.on('error', () => undefined).once('close', () => open.delete(local)));
    const warn = (error: unknown) =>
      local.writable && session.out.note(`warning: ${toFailure(error, session.advice).message}`);
    void carry(session, path, local)
      .catch(warn)
      .then(() => local.removeAllListeners('data').end().resume());
  });
  await once(server.listen(port, host), 'listening').catch((error: unknown) => {
    throw new Failure('usage', `Choose another local port: ${getRootMessage(error)}.`);
  });
  const address = server.address();
  assert(typeof address === 'object' && address !== null, 'a TCP server has a port');
  const stop = () => {
    server.close();
    for (const local of open) local.destroy();
  };
  return { host, port: address.port, stop };
}

async function carry(session: Session, path: string, local: Socket): Promise<void> {
  // A connection pool can start faster than the API's rate limit allows.
  const { socket, messages } = await openSocket(session, path).catch(async (error: unknown) => {
    if (!isProblem(error, 'rate-limited')) throw error;
    await sleep(RATE_WINDOW_MS);
    return openSocket(session, path);
  });
  if (local.destroyed) socket.close();
  local.once('close', () => socket.close());
  sendInput(socket, local);
  const started = new Set<number>();
  for await (const { channel, data } of messages) {
    // Channel 0 has the data, and 1 an error. Each starts with the port, in two bytes.
    const content = data.subarray(started.has(channel) ? 0 : 2);
    started.add(channel);
    if (content.length === 0) continue;
    if (channel === 0) await new Promise((resolve) => local.write(content, resolve));
    // PostgreSQL ends every TLS connection like this.
    else if (/reset by peer|broken pipe/.test(String(content))) return;
    else if (content.includes('connection refused'))
      throw toPodFailure('Nothing listens on this port in the pod.');
    else throw toPodFailure(String(content));
  }
}
