/** A stub server that sends the given responses in order, and records the requests. */
import { createServer, type IncomingHttpHeaders, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';

type RecordedRequest = {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
};

export type Responder = (response: ServerResponse, requests: RecordedRequest) => void;

export type LocalApi = AsyncDisposable & {
  readonly baseUrl: string;
  readonly requests: readonly RecordedRequest[];
};

/** The last response is used for all further requests. */
export async function startLocalApi(
  ...responders: readonly [Responder, ...Responder[]]
): Promise<LocalApi> {
  const requests: RecordedRequest[] = [];
  const server = createServer((request, response) => {
    let body = '';
    request.setEncoding('utf8');
    request.on('data', (text: string) => {
      body += text;
    });
    request.on('end', () => {
      const { method = '', url = '', headers } = request;
      const call = { method, url, headers, body };
      requests.push(call);
      responders[Math.min(requests.length, responders.length) - 1]?.(response, call);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- a TCP server's address
  const { port } = server.address() as AddressInfo;
  return {
    baseUrl: `http://127.0.0.1:${port}`,
    requests,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

export function json(
  status: number,
  body: unknown,
  headers: Record<string, string> = {},
): Responder {
  return (response) => {
    response.writeHead(status, { 'content-type': 'application/json', ...headers });
    response.end(JSON.stringify(body));
  };
}

export function problem(
  status: number,
  code: string,
  headers: Record<string, string> = {},
): Responder {
  const body = {
    type: `x/${code}`,
    title: 'T',
    status,
    detail: 'D',
    instance: '/',
    code,
    errors: [],
  };
  return json(status, body, { 'content-type': 'application/problem+json', ...headers });
}

/** Closes the connection without a response. */
export const hangUp: Responder = (response) => response.destroy();

/** Never responds. */
export const hang: Responder = () => undefined;

/** Sends frames of an event stream, and keeps it open. With `end`, closes it after them. */
export function eventStream(frames: readonly string[], { end = false } = {}): Responder {
  return (response) => {
    response.writeHead(200, { 'content-type': 'text/event-stream; charset=utf-8' });
    response.write(frames.join(''), () => {
      if (end) response.destroy();
    });
  };
}

export function activityFrame(id: string, type = 'request.succeeded'): string {
  const data = { type, identifier: 'web', requestId: 'r', at: '2026-01-01T00:00:00Z', data: {} };
  return `id: ${id}\nevent: ${type}\ndata: ${JSON.stringify(data)}\n\n`;
}
