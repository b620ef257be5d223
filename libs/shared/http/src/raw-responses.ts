/** Responses without a Fastify reply: before routing, and if Node's parser rejects a request. */
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { describeLargeLogin, isObject } from '@windlass/base';
import { problemMediaType, toProblem, WindlassError } from '@windlass/errors';
import type { HttpLimits } from './limits.ts';
import { securityHeaders } from './security-headers.ts';

/** Node's parser and timers set `code`. */
type ConnectionError = Error & { readonly code?: string };

/** The problem for a connection error; null if the client has already disconnected. */
export function toConnectionProblem(
  error: ConnectionError,
  limits: HttpLimits,
): WindlassError | null {
  switch (error.code) {
    case 'ECONNRESET':
    case 'EPIPE':
      return null;
    case 'HPE_HEADER_OVERFLOW': {
      const limit = limits.headersBytesMax;
      return new WindlassError('headers-too-large', describeLargeLogin('Windlass'), {
        fields: [{ field: 'header', message: `must have at most ${limit} bytes`, limit }],
      });
    }
    case 'HPE_CHUNK_EXTENSIONS_OVERFLOW':
      return new WindlassError('body-too-large', 'The chunks have too many extensions.');
    case 'ERR_HTTP_REQUEST_TIMEOUT':
      return new WindlassError('request-timeout', 'The request did not arrive in time.');
    default:
      return new WindlassError('malformed-request', 'The request is not well-formed HTTP/1.1.');
  }
}

/** Writes a response to the socket and closes it, unless another response has already started. */
export function sendOnSocket(socket: Duplex, error: WindlassError | null): void {
  if (error === null || !socket.writable || hasSentHeaders(socket)) {
    socket.destroy();
    return;
  }
  const body = formatProblem(error, '');
  const head = [
    `HTTP/1.1 ${error.status} ${phrases[error.status] ?? 'Error'}`,
    'Connection: close',
    `Content-Type: ${problemMediaType}`,
    `Content-Length: ${Buffer.byteLength(body)}`,
    `Date: ${new Date().toUTCString()}`,
    ...Object.entries(securityHeaders).map(([name, value]) => `${name}: ${value}`),
  ];
  socket.end(`${head.join('\r\n')}\r\n\r\n${body}`);
}

/** Sends a problem when there is a response object, but no Fastify reply. */
export function sendOnResponse(
  request: IncomingMessage,
  response: ServerResponse,
  error: WindlassError,
): void {
  const body = formatProblem(error, getUrlPath(request.url ?? ''));
  response.writeHead(error.status, {
    ...securityHeaders,
    'Content-Type': problemMediaType,
    'Content-Length': Buffer.byteLength(body),
    Connection: 'close',
  });
  response.end(request.method === 'HEAD' ? undefined : body);
}

function formatProblem(error: WindlassError, instance: string): string {
  return `${JSON.stringify(toProblem(error, instance))}\n`;
}

/** Handles `CONNECT` and unknown expectations, for which Node has separate events. */
export function rejectUnsupportedRequests(server: Server): void {
  server.on('connect', (_request, socket) => {
    const detail = 'CONNECT is not supported.';
    sendOnSocket(socket, new WindlassError('method-not-allowed', detail));
  });
  server.on('checkExpectation', (request, response) => {
    const detail = 'The only supported expectation is 100-continue.';
    sendOnResponse(request, response, new WindlassError('expectation-failed', detail));
  });
}

/** The path of a URL without its query, shortened if needed: for `instance` and logs. */
export function getUrlPath(url: string): string {
  const end = url.search(/[?#]/);
  return (end === -1 ? url : url.slice(0, end)).slice(0, pathLengthMax);
}

/** Longer paths are truncated. */
const pathLengthMax = 512;

/**
 * True if the head of a response was sent. Anything after it would become part of its body.
 *
 * Reads a private field, because Node gives a `clientError` handler only the socket, and has no API
 * for the socket's current response. malformed.test.ts fails without this.
 */
function hasSentHeaders(socket: Duplex): boolean {
  const message: unknown = '_httpMessage' in socket ? socket._httpMessage : null;
  return isObject(message) && message['headersSent'] === true;
}

const phrases: Readonly<Record<number, string>> = {
  400: 'Bad Request',
  405: 'Method Not Allowed',
  408: 'Request Timeout',
  413: 'Content Too Large',
  431: 'Request Header Fields Too Large',
};
