/**
 * A proxy in front of the stand-in for Kinesis or DynamoDB, which injects faults for tests. With a
 * certificate, it supports TLS, HTTP/2 and HTTP/1.1, like Kinesis. The stand-ins always use
 * HTTP/1.1.
 */
import {
  createServer,
  type IncomingMessage,
  type OutgoingHttpHeaders,
  request,
  type ServerResponse,
} from 'node:http';
import { createSecureServer, type Http2ServerRequest, type Http2ServerResponse } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { assert, isObject } from '@windlass/base';
import { eventFrame, FrameSplitter, getPayload, isShardEvent } from './event-frames.ts';

export type Fault =
  /** Returns an error, like AWS. `fields` are added to its body. */
  | {
      readonly kind: 'reject';
      readonly status: number;
      readonly exception: string;
      readonly fields?: object;
    }
  /** Closes the connection before the call reaches the stand-in. */
  | { readonly kind: 'cut' }
  /** Closes the connection after the stand-in has carried out the call, without a response. */
  | { readonly kind: 'lose-response' }
  /** Closes the connection during the response. */
  | { readonly kind: 'cut-response' }
  /**
   * Replaces fields of the response, or of each event, by their paths. `undefined` removes a field:
   * `{ 'Records.PartitionKey': undefined }` removes the key of each record.
   */
  | { readonly kind: 'replace'; readonly fields: Fields }
  /** Sends nothing for this time. */
  | { readonly kind: 'hold'; readonly ms: number }
  /** For a subscription: after some events, it closes, breaks, stalls, or sends other frames. */
  | { readonly kind: 'stream'; readonly events: number; readonly end: StreamEnd };

type Fields = Readonly<Record<string, unknown>>;

export type StreamEnd =
  | 'end'
  | 'cut'
  | 'stall'
  | { readonly frame: Buffer }
  /** Sends these events as fast as the client accepts them. */
  | { readonly flood: Iterable<Buffer> };

/** `action` is for example GetRecords, and `body` the JSON of the call. Null: no fault. */
export type FaultRule = (action: string, body: Readonly<Record<string, unknown>>) => Fault | null;

export type FaultProxy = {
  readonly url: string;
  readonly setRule: (rule: FaultRule) => void;
  /** All calls in order, with their bodies. */
  readonly calls: readonly ProxyCall[];
  /** Number of connections that clients have opened so far. */
  readonly connectionsCount: () => number;
  readonly close: () => Promise<void>;
};

export type ProxyCall = {
  readonly action: string;
  readonly body: Readonly<Record<string, unknown>>;
  readonly atMs: number;
  /** Bytes of the response that were sent so far. */
  responseBytes: number;
  /** The response is complete, or one side has closed the connection. */
  isOver: boolean;
  readonly httpVersion: string;
  /** The access key that signed the call. */
  readonly accessKeyId: string;
};

type Incoming = IncomingMessage | Http2ServerRequest;
type Response = ServerResponse | Http2ServerResponse;

export type ProxyTls = { readonly certificate: string; readonly key: string };

export async function startFaultProxy(
  targetUrl: string,
  tls: ProxyTls | null = null,
): Promise<FaultProxy> {
  let rule: FaultRule = () => null;
  const calls: ProxyCall[] = [];
  const onRequest = (incoming: Incoming, response: Response) => {
    const chunks: Buffer[] = [];
    incoming.on('data', (chunk: Buffer) => chunks.push(chunk));
    incoming.on('error', () => response.destroy());
    incoming.on('end', () => {
      const bytes = Buffer.concat(chunks);
      const action = String(incoming.headers['x-amz-target']).split('.').at(-1) ?? '';
      const body: Record<string, unknown> = JSON.parse(bytes.toString('utf8'));
      const { httpVersion } = incoming;
      const atMs = performance.now();
      const [, accessKeyId = ''] =
        /Credential=([^/]+)/.exec(incoming.headers.authorization ?? '') ?? [];
      const call: ProxyCall = {
        action,
        body,
        atMs,
        responseBytes: 0,
        isOver: false,
        httpVersion,
        accessKeyId,
      };
      calls.push(call);
      response.on('close', () => {
        call.isOver = true;
      });
      const fault = rule(action, body);
      const exchange = { targetUrl, incoming, bytes, response, call };
      if (fault === null) forward(exchange, passThrough(exchange));
      else injectFault(fault, exchange);
    });
  };
  const { address, close, connectionsCount } = await listen(onRequest, tls);
  return {
    url: `${tls === null ? 'http' : 'https'}://127.0.0.1:${address.port}`,
    setRule: (next) => {
      rule = next;
    },
    calls,
    connectionsCount,
    close,
  };
}

async function listen(
  onRequest: (incoming: Incoming, response: Response) => void,
  tls: ProxyTls | null,
): Promise<{ readonly address: AddressInfo } & Pick<FaultProxy, 'close' | 'connectionsCount'>> {
  const server =
    tls === null
      ? // Keeps idle connections open, because the next call may already be on its way.
        createServer({ keepAliveTimeout: 0 }, onRequest)
      : createSecureServer({ key: tls.key, cert: tls.certificate, allowHTTP1: true }, onRequest);
  const sockets = new Set<{ destroy: () => void }>();
  server.on('connection', (socket: { destroy: () => void }) => {
    sockets.add(socket);
  });
  await new Promise<void>((resolve) => {
    server.listen({ host: '127.0.0.1', port: 0 }, resolve);
  });
  const address = server.address();
  assert(typeof address === 'object' && address !== null, 'the proxy listens on a port');
  const close = async () => {
    const closed = new Promise((resolve) => {
      server.close(resolve);
    });
    for (const socket of sockets) socket.destroy();
    await closed;
  };
  return { address, close, connectionsCount: () => sockets.size };
}

type Exchange = {
  readonly targetUrl: string;
  readonly incoming: Incoming;
  readonly bytes: Buffer;
  readonly response: Response;
  readonly call: ProxyCall;
};

function injectFault(fault: Fault, exchange: Exchange): void {
  const { response } = exchange;
  switch (fault.kind) {
    case 'reject': {
      const body = { __type: fault.exception, message: 'injected fault', ...fault.fields };
      begin(response, fault.status, { 'content-type': exchange.incoming.headers['content-type'] });
      finish(response, JSON.stringify(body));
      return;
    }
    case 'cut':
      response.destroy();
      return;
    case 'lose-response':
      forward(exchange, () => response.destroy());
      return;
    case 'cut-response':
      forward(exchange, cutOff(response));
      return;
    case 'replace': {
      const replace = exchange.call.action === 'SubscribeToShard' ? replaceInEvents : replaceInBody;
      forward(exchange, replace(response, fault.fields), ['content-length', 'x-amz-crc32']);
      return;
    }
    case 'hold':
      // Otherwise, a subscription would stay open after its client has gone.
      setTimeout(() => {
        if (!exchange.call.isOver) forward(exchange, passThrough(exchange));
      }, fault.ms).unref();
      return;
    case 'stream':
      forward(exchange, endAfterEvents(exchange, fault.events, fault.end));
      return;
    default:
      fault satisfies never;
  }
}

/** Handles a response of the stand-in. */
type UpstreamHandler = (upstream: IncomingMessage) => void;

function passThrough({ call, response }: Exchange): UpstreamHandler {
  return (upstream) => {
    // Before the listener of pipe(), so that data which the client doesn't accept isn't read.
    upstream.on('data', (chunk: Buffer) => {
      call.responseBytes += chunk.length;
    });
    upstream.pipe(response);
  };
}

function cutOff(response: Response): UpstreamHandler {
  return (upstream) => {
    upstream.once('data', (chunk: Buffer) => {
      send(response, chunk.subarray(0, Math.max(1, chunk.length >> 1)), () => response.destroy());
    });
  };
}

function replaceInBody(response: Response, fields: Fields): UpstreamHandler {
  return (upstream) => {
    const chunks: Buffer[] = [];
    upstream.on('data', (chunk: Buffer) => chunks.push(chunk));
    upstream.on('end', () => {
      finish(response, JSON.stringify(replaceFields(Buffer.concat(chunks), fields)));
    });
  };
}

function replaceInEvents(response: Response, fields: Fields): UpstreamHandler {
  return (upstream) => {
    if (upstream.statusCode !== 200) {
      upstream.pipe(response);
      return;
    }
    const splitter = new FrameSplitter();
    upstream.on('data', (chunk: Buffer) => {
      for (const frame of splitter.take(chunk)) {
        if (isShardEvent(frame))
          send(response, eventFrame(replaceFields(getPayload(frame), fields)));
        else send(response, frame);
      }
    });
    upstream.on('end', () => finish(response));
  };
}

function replaceFields(json: Buffer, fields: Fields): unknown {
  const body: unknown = JSON.parse(json.toString('utf8'));
  for (const [path, value] of Object.entries(fields)) replaceAt(body, path.split('.'), value);
  return body;
}

function replaceAt(parent: unknown, path: readonly string[], value: unknown): void {
  const [name = '', ...rest] = path;
  for (const item of [parent].flat().filter(isObject)) {
    if (rest.length === 0) Object.assign(item, { [name]: value });
    else replaceAt(item[name], rest, value);
  }
}

/** Sends the first events, and then injects the fault. */
function endAfterEvents(
  { call, response }: Exchange,
  events: number,
  end: StreamEnd,
): UpstreamHandler {
  return (upstream) => {
    const splitter = new FrameSplitter();
    let seen = 0;
    let isOver = false;
    upstream.on('data', (chunk: Buffer) => {
      for (const frame of splitter.take(chunk)) {
        if (isOver) return;
        if (isShardEvent(frame)) seen += 1;
        if (seen <= events) {
          send(response, frame);
          continue;
        }
        isOver = true;
        if (end === 'end') finish(response);
        else if (end === 'cut') {
          send(response, frame.subarray(0, frame.length >> 1), () => response.destroy());
        } else if (end !== 'stall' && 'flood' in end) flood(call, response, end.flood);
        else if (end !== 'stall') send(response, end.frame, () => finish(response));
      }
    });
  };
}

function flood(call: ProxyCall, response: Response, frames: Iterable<Buffer>): void {
  const iterator = frames[Symbol.iterator]();
  const push = () => {
    for (let next = iterator.next(); next.done !== true && !call.isOver; next = iterator.next()) {
      call.responseBytes += next.value.length;
      if (!send(response, next.value)) {
        response.once('drain', push);
        return;
      }
    }
  };
  push();
}

function begin(response: Response, status: number, headers: OutgoingHttpHeaders): void {
  if ('stream' in response) response.writeHead(status, headers);
  else response.writeHead(status, headers);
}

/** Returns false if the caller must wait before it sends more. */
function send(response: Response, bytes: Buffer, sent: () => void = () => undefined): boolean {
  // The types of HTTP/1.1 and HTTP/2 responses declare this method differently.
  if ('stream' in response) return response.write(bytes, 'utf8', sent);
  return response.write(bytes, sent);
}

function forward(
  { bytes, incoming, response, targetUrl }: Exchange,
  onUpstream: UpstreamHandler,
  droppedHeaders: readonly string[] = [],
): void {
  const { hostname, port } = new URL(targetUrl);
  const outgoing = request(
    {
      hostname,
      port,
      path: incoming.url,
      method: incoming.method,
      headers: plainHeaders(incoming.headers),
    },
    (upstream) => {
      const headers = 'stream' in response ? responseHeaders(upstream) : upstream.headers;
      for (const name of droppedHeaders) delete headers[name];
      begin(response, upstream.statusCode ?? 500, headers);
      onUpstream(upstream);
    },
  );
  outgoing.on('error', () => response.destroy());
  response.on('close', () => outgoing.destroy());
  outgoing.end(bytes);
}

function finish(response: Response, text = ''): void {
  send(response, Buffer.from(text), () => void Reflect.apply(response.end, response, []));
}

/** HTTP/2 has pseudo-headers, and forbids the connection headers of HTTP/1.1. */
function plainHeaders(headers: Incoming['headers']): Record<string, string | string[]> {
  const plain: Record<string, string | string[]> = {};
  for (const [name, value] of Object.entries(headers)) {
    if (value !== undefined && !name.startsWith(':')) plain[name] = value;
  }
  return plain;
}

function responseHeaders({ headers }: IncomingMessage): Record<string, string | string[]> {
  const { connection: _, 'keep-alive': __, 'transfer-encoding': ___, ...rest } = headers;
  return plainHeaders(rest);
}
