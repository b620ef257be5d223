/** A WebSocket to a pod, through the API. The first byte of each binary message is its channel. */
import { on, once } from 'node:events';
import type { Readable } from 'node:stream';
import { readProblem } from '@windlass/api-client';
import { WebSocket } from 'ws';
import { Failure, getRootMessage } from './failure.ts';
import { routeSocket, toResponse } from './network.ts';
import type { Session } from './session.ts';

/** The API pings every 15 seconds. */
const SILENCE_MS_MAX = 45_000;
/** Tokens are renewed 30 seconds before they expire. */
const TOKEN_CHECK_MS = 5_000;
/** The same as the API's. */
const MESSAGE_BYTES_MAX = 128 * 1024;

/** Iterate over `messages` next: that keeps the socket alive, and finally closes it. */
export async function openSocket({ api, endpoint, io }: Session, path: string, more = {}) {
  const url = new URL(`${endpoint.url.replace(/\/+$/, '')}/api/v1/${path}`);
  let token = await api.getFreshToken?.();
  const user = api.userId === undefined ? {} : { 'x-user-id': api.userId };
  const login = token ? { authorization: `Bearer ${token}` } : user;
  const signal = AbortSignal.timeout(SILENCE_MS_MAX);
  const socket = new WebSocket(url, {
    ...(await routeSocket(api, url, signal).catch(throwLost)),
    headers: { 'user-agent': `windlass/${io.version}`, ...login, ...more },
    maxPayload: MESSAGE_BYTES_MAX,
  }).on('error', () => undefined);
  // Pauses the socket while the reader is busy.
  const received = on(socket, 'message', { close: ['close'], highWaterMark: 4 });
  const rejected = once(socket, 'unexpected-response').then(async ([, response]) => {
    throw await readProblem(toResponse(response), Date.now());
  }, throwLost);
  await Promise.race([once(socket, 'open', { signal }).catch(throwLost), rejected]).catch(
    (error) => {
      socket.terminate();
      throw error;
    },
  );
  const sendToken = async () => {
    // If no attempt succeeds, the API reports that the token has expired.
    const fresh = await api.getFreshToken?.().catch(() => token);
    if (fresh !== token) socket.send(JSON.stringify({ token: fresh }));
    token = fresh;
  };
  async function* read() {
    const renewal = setInterval(() => void sendToken(), TOKEN_CHECK_MS);
    const silence = setInterval(() => socket.isPaused || socket.terminate(), SILENCE_MS_MAX);
    for (const event of ['ping', 'message']) socket.on(event, () => silence.refresh());
    try {
      for await (const [data, isBinary] of received) {
        if (!isBinary) {
          const { reason, message } = JSON.parse(data);
          if (reason === 'finished') return;
          throw new Failure(reason, message);
        }
        yield { channel: Number(data[0]), data: Buffer.from(data.subarray(1)) };
        silence.refresh();
      }
      throwLost('it was closed, or has timed out');
    } finally {
      for (const timer of [renewal, silence]) clearInterval(timer);
      socket.terminate();
    }
  }
  return { socket, messages: read() };
}

/** Sends the input on channel 0, only as fast as the pod reads it. */
export function sendInput(socket: WebSocket, input: Readable): void {
  input.on('data', (data: Buffer) => {
    input.pause();
    socket.send(Buffer.concat([Buffer.of(0), data]), (error) => error ?? input.resume());
  });
}

function throwLost(cause: unknown): never {
  throw new Failure('unreachable', `The connection to the API failed: ${getRootMessage(cause)}.`);
}

/** @param message from the pod's node, which is KWOK in the local stack */
export function toPodFailure(message: string): Failure {
  const simulated = "This cluster's pods are simulated, so they have no shell and no ports.";
  return new Failure('conflict', /no (?:exec|forward) found/.test(message) ? simulated : message);
}
