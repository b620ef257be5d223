/**
 * A WebSocket to a pod, through the API. Binary messages are exchanged with the pod: see
 * channels.ts. Text is exchanged with the API, which takes `{token}` and `{explain}`, and finally
 * sends `{reason, message}`.
 */
import { on, once } from 'node:events';
import type { Readable } from 'node:stream';
import { readProblem, toUtf8Header } from '@windlass/api-client';
import { raceDeadline } from '@windlass/base';
import { WebSocket } from 'ws';
import { type ChannelMessage, decodeMessage, encodeMessage } from './channels.ts';
import type { Api } from './connect.ts';
import { Failure, getRootMessage } from './failure.ts';
import { routeSocket, toResponse } from './network.ts';
import type { Session } from './session.ts';

/** After this long without a sign of life, the connection is lost. The API pings every 15 seconds. */
const SILENCE_MS_MAX = 45_000;
/** How often to check for a new token. Tokens are renewed 30 seconds before they expire. */
const TOKEN_CHECK_MS = 5_000;
/** The same limit as in the API. */
const MESSAGE_BYTES_MAX = 128 * 1024;
/** With more unread messages than this, the socket is paused, which slows down the pod. */
const UNREAD_MESSAGES_MAX = 4;
/** The API watches the pod for 5 seconds. */
const EXPLANATION_MS_MAX = 10_000;
/** The API may notice that a resource or preview is gone before its pod shows a cause. */
const EXPLAINING_REASONS = ['pod-stopped', 'connection-lost', 'access-lost', 'preview-closed'];

export type PodSocket = {
  /** The caller must close it. */
  readonly socket: WebSocket;
  /**
   * Iterate over these right away: the iteration keeps the socket alive. It ends when the pod has
   * closed the connection in the normal way, and throws a Failure after any other end.
   */
  readonly messages: AsyncIterable<ChannelMessage>;
};

/** Undefined if the user doesn't log in with a token. */
type Token = string | undefined;

/**
 * @param path after /api/v1/
 * @throws ApiProblem if the API rejects the request; Failure if the API is unreachable
 */
export async function openSocket(
  { api, endpoint, io }: Session,
  path: string,
  headers: Readonly<Record<string, string>> = {},
): Promise<PodSocket> {
  const url = new URL(`${endpoint.url.replace(/\/+$/, '')}/api/v1/${path}`);
  const token = await api.getFreshToken?.();
  const deadline = AbortSignal.timeout(SILENCE_MS_MAX);
  const route = await routeSocket(api, url, deadline).catch(throwConnectionFailure);
  const socket = new WebSocket(url, {
    ...route,
    headers: {
      'user-agent': `windlass/${io.version}`,
      ...toLoginHeaders(api, token),
      ...api.headers,
      ...headers,
    },
    maxPayload: MESSAGE_BYTES_MAX,
  });
  // The handshake and the iteration report errors. An error after them must not crash the process.
  socket.on('error', () => undefined);
  // This listens before the socket is open, so that no message is missed.
  const received = on(socket, 'message', { close: ['close'], highWaterMark: UNREAD_MESSAGES_MAX });
  await completeHandshake(socket, deadline);
  return { socket, messages: readMessages(socket, received, api, token) };
}

function toLoginHeaders({ userId }: Api, token: Token): Record<string, string> {
  if (token) return { authorization: `Bearer ${token}` };
  return userId === undefined ? {} : { 'x-user-id': toUtf8Header(userId) };
}

async function completeHandshake(socket: WebSocket, signal: AbortSignal): Promise<void> {
  const rejected = once(socket, 'unexpected-response').then(async ([, response]) => {
    throw await readProblem(toResponse(response), Date.now());
  }, throwConnectionFailure);
  const opened = once(socket, 'open', { signal }).catch(throwConnectionFailure);
  try {
    await Promise.race([opened, rejected]);
  } catch (error) {
    socket.terminate();
    throw error;
  }
}

async function* readMessages(
  socket: WebSocket,
  received: ReturnType<typeof on>,
  api: Api,
  firstToken: Token,
): AsyncGenerator<ChannelMessage> {
  const renewalTimer = sendRenewedTokens(socket, api, firstToken);
  const silenceTimer = terminateAfterSilence(socket);
  try {
    for await (const [data, isBinary] of received) {
      if (!isBinary) {
        const { reason, message } = JSON.parse(data);
        if (reason === 'finished') return;
        throw new Failure(reason, message);
      }
      yield decodeMessage(data);
      // The time that the reader took for this message doesn't count as silence.
      silenceTimer.refresh();
    }
    throwConnectionFailure('it was closed, or has timed out');
  } finally {
    clearInterval(renewalTimer);
    clearInterval(silenceTimer);
    // Unread messages may have paused the socket, which then couldn't complete its close.
    socket.resume();
  }
}

/**
 * Ends the connection to the pod, and asks the API whether its container was stopped, or the
 * connection has broken off. Returns the API's sentences, or null if it knows of no such cause.
 */
export function requestExplanation(socket: WebSocket): Promise<string | null> {
  if (socket.readyState !== WebSocket.OPEN) return Promise.resolve(null);
  const { promise, resolve } = Promise.withResolvers<string | null>();
  socket.once('close', () => resolve(null));
  socket.on('message', (data: Buffer, isBinary) => {
    if (isBinary) return;
    const { reason, message } = JSON.parse(String(data));
    // `finished` may have been on its way already.
    if (reason === 'finished') return;
    resolve(EXPLAINING_REASONS.includes(reason) ? message : null);
  });
  socket.send(JSON.stringify({ explain: true }));
  return raceDeadline(promise, EXPLANATION_MS_MAX, () => null);
}

/** Sends each new token to the API, which ends the connection when the last one expires. */
function sendRenewedTokens(socket: WebSocket, api: Api, firstToken: Token): NodeJS.Timeout {
  let sentToken = firstToken;
  const sendIfRenewed = async () => {
    // Errors are ignored. If no attempt succeeds, the API reports that the token has expired.
    const token = await api.getFreshToken?.().catch(() => sentToken);
    if (token !== sentToken) socket.send(JSON.stringify({ token }));
    sentToken = token;
  };
  return setInterval(() => void sendIfRenewed(), TOKEN_CHECK_MS);
}

function terminateAfterSilence(socket: WebSocket): NodeJS.Timeout {
  const timer = setInterval(() => {
    // A paused socket reads nothing, so its silence says nothing about the API.
    if (!socket.isPaused) socket.terminate();
  }, SILENCE_MS_MAX);
  socket.on('ping', () => timer.refresh());
  socket.on('message', () => timer.refresh());
  return timer;
}

/** Sends the input on a channel, only as fast as the pod reads it. */
export function sendInput(socket: WebSocket, channel: number, input: Readable): void {
  input.on('data', (data: Buffer) => {
    input.pause();
    socket.send(encodeMessage(channel, data), (error) => {
      if (!error) input.resume();
    });
  });
}

function throwConnectionFailure(cause: unknown): never {
  throw new Failure('unreachable', `The connection to the API failed: ${getRootMessage(cause)}.`);
}

/** @param message an error from the pod's node */
export function toPodFailure(message: string): Failure {
  // KWOK, which simulates the nodes of the local stack, responds like this.
  const isSimulated = /no (?:exec|forward) found/.test(message);
  if (!isSimulated) return new Failure('conflict', message);
  return new Failure(
    'conflict',
    "This cluster's pods are simulated, so they have no shell and no ports.",
  );
}
