/**
 * Careless users of shells and tunnels. Each sends random bytes to the team's pod, checks that they
 * come back, and then leaves in one of four ways. The protocol is in apps/api/src/access/relay.ts.
 */
import { randomBytes } from 'node:crypto';
import { on, once } from 'node:events';
import { pause } from '@windlass/base';
import { WebSocket } from 'ws';
import { type Clients, createClients } from './clients.ts';
import { type Api, logIn, tokenSeconds } from './login.ts';
import { echo, echoCommand, groups } from './team.ts';

/** The first byte of a binary message is its channel. Both kinds take their input on this one. */
const inputChannel = 0;
const kinds = {
  shells: {
    path: 'exec?stdin=true',
    headers: { 'x-command': encodeURIComponent(JSON.stringify(echoCommand)) },
    outputChannel: 1,
    prefixBytes: 0,
  },
  // The output starts with the number of the port.
  tunnels: { path: `tunnel?port=${echo.port}`, headers: {}, outputChannel: 0, prefixBytes: 2 },
};
type Kind = (typeof kinds)[keyof typeof kinds];

/** Half of the connections last as long as their token, so one starts about every 2.5 seconds. */
const pace = { clientsCount: 3, intervalMs: 4_000 };
const messageBytes = 32 * 1_024;
/** 6 MiB are more than the kernel buffers for a client, so the API has to hold back the rest. */
const unreadMessages = 192;
/** By then, the token has expired, and the API has stopped waiting for the closing handshake. */
const stallMs = (tokenSeconds + 4) * 1_000;
/** Enough for the slowest ending on a busy machine. */
const connectionMsMax = stallMs + 10_000;
const normalClosure = 1000;

type Connection = {
  readonly socket: WebSocket;
  /** Ends when the socket closes, and throws after an error or the signal. */
  readonly messages: AsyncIterable<unknown[]>;
  readonly signal: AbortSignal;
};

export function createConnections(name: keyof typeof kinds, api: Api, runId: string): Clients {
  const kind = kinds[name];
  const attempt = async (number: number, stopping: AbortSignal) => {
    const signal = AbortSignal.any([stopping, AbortSignal.timeout(connectionMsMax)]);
    const login = await logIn(api, { name: `${name}-${runId}-${number}`, groups }, signal);
    if (signal.aborted) return false;
    const url = `${api.apiUrl}/api/v1/deployments/${echo.identifier}/${kind.path}`;
    const socket = new WebSocket(url, { headers: { ...login.headers, ...kind.headers } });
    socket.on('error', () => undefined);
    // This listens before the socket is open, so that no message is missed.
    const received = on(socket, 'message', { close: ['close'], signal });
    // Without `return`, leaving one loop doesn't end the messages for the next.
    const messages = { [Symbol.asyncIterator]: () => ({ next: () => received.next() }) };
    const connection = { socket, messages, signal };
    try {
      await once(socket, 'open', { signal });
      return (await checkEcho(connection, kind)) && (await leave(connection, number));
    } catch {
      // Connections fail while a server restarts, and at the end of a round.
      return false;
    } finally {
      socket.terminate();
    }
  };
  // No connection outlasts `stop`, so nothing is left to clear.
  return createClients({ name, ...pace, attempt, clear: async () => undefined });
}

async function checkEcho({ socket, messages }: Connection, kind: Kind): Promise<boolean> {
  const sent = sendRandomBytes(socket);
  let output = Buffer.alloc(0);
  for await (const [data, isBinary] of messages) {
    if (!isBinary) return false;
    const message = data as Buffer;
    if (message[0] === kind.outputChannel) output = Buffer.concat([output, message.subarray(1)]);
    const echoed = output.subarray(kind.prefixBytes);
    if (echoed.length >= sent.length) return echoed.equals(sent);
  }
  return false;
}

function sendRandomBytes(socket: WebSocket): Buffer {
  const bytes = randomBytes(messageBytes);
  socket.send(Buffer.concat([Buffer.of(inputChannel), bytes]));
  return bytes;
}

/** The endings take turns. Returns whether the connection has ended as it should. */
async function leave(connection: Connection, number: number): Promise<boolean> {
  switch (number % 4) {
    case 1:
      return closeCleanly(connection);
    case 2:
      return waitForExpiry(connection);
    case 3:
      return stopReading(connection);
    default:
      // This drops the TCP connection without a close frame.
      connection.socket.terminate();
      return true;
  }
}

async function closeCleanly({ socket, signal }: Connection): Promise<boolean> {
  socket.close(normalClosure);
  const [code] = await once(socket, 'close', { signal });
  return code === normalClosure;
}

async function waitForExpiry({ messages }: Connection): Promise<boolean> {
  for await (const [data, isBinary] of messages)
    if (!isBinary) return JSON.parse(String(data)).reason === 'token-expired';
  return false;
}

/** The API must have hung up by the time that the client reads again. */
async function stopReading({ socket, signal }: Connection): Promise<boolean> {
  socket.pause();
  for (let count = 0; count < unreadMessages; count += 1) sendRandomBytes(socket);
  await pause(stallMs, signal);
  socket.resume();
  if (socket.readyState !== WebSocket.CLOSED) await once(socket, 'close', { signal });
  return true;
}
