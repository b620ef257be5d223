/**
 * An HTTP server with everything that our servers share. Every request gets a valid response, and
 * an invalid request never causes a server error.
 */

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import {
  type Options,
  type RouteDefinition,
  type Serializer,
  type SerializerCompiler,
  SerializerSelector,
} from '@fastify/fast-json-stringify-compiler';
import { isObject } from '@windlass/base';
import { problemMediaType, toProblem, WindlassError } from '@windlass/errors';
import { findListenOptions, getListeningPort, openListeners } from '@windlass/lifecycle';
import type { Log } from '@windlass/telemetry';
import {
  type FastifyInstance,
  type FastifyReply,
  type FastifyRequest,
  type FastifyServerOptions,
  fastify,
  type RawServerDefault,
} from 'fastify';
import { trackRoutes } from './allowed-methods.ts';
import { closeListenersOnShutdown, trackConnections } from './close.ts';
import { readJsonBody } from './json-body.ts';
import { retryAfterMsDefault, toWindlassError } from './known-errors.ts';
import { defaultHttpLimits, type HttpLimits } from './limits.ts';
import { observeRequests } from './observe.ts';
import { addProbes, type ProbeOptions } from './probes.ts';
import {
  getUrlPath,
  rejectUnsupportedRequests,
  sendOnResponse,
  sendOnSocket,
  toConnectionProblem,
} from './raw-responses.ts';
import { checkUnsafeValues } from './request-problems.ts';
import { reuseCompiler } from './reuse-compiler.ts';
import { securityHeaders } from './security-headers.ts';
import { limitResponseTime, serializePipelinedRequests } from './slow-readers.ts';
import {
  createValidatorCompiler,
  type SchemaOptions,
  type SharedSchemas,
  verbatimKeyword,
} from './validators.ts';

export type HttpServerOptions = ProbeOptions & {
  readonly app: string;
  readonly limits?: Partial<HttpLimits>;
  /** Proxies whose X-Forwarded-* headers are trusted. Default: none. */
  readonly trustProxy?: NonNullable<FastifyServerOptions['trustProxy']>;
  readonly ajv?: SchemaOptions;
  /** Changes the URL of each request before the router reads it. */
  readonly rewriteUrl?: (url: string) => string;
};

export function createHttpServer(options: HttpServerOptions): FastifyInstance {
  const limits = { ...defaultHttpLimits, ...options.limits };
  const server = createFastify(options, limits);
  server.server.headersTimeout = limits.headersTimeoutMs;
  rejectUnsupportedRequests(server.server);

  const listMethods = trackRoutes(server);
  serializePipelinedRequests(server, limits);
  limitResponseTime(server, limits);
  observeRequests(server, options.log, options.metrics);
  rejectEarly(server, limits, listMethods);
  readBodies(server);
  endJsonWithNewline(server);
  server.setErrorHandler((error, request, reply) => {
    const known = toWindlassError(error, request, limits);
    logFailure(options.log, known, request);
    return sendProblem(known, request, reply);
  });
  server.setNotFoundHandler((request, reply) => {
    const error = handleUnrouted(request, reply, listMethods);
    return error === null ? reply : sendProblem(error, request, reply);
  });
  addProbes(server, options);
  trackConnections(server, limits);
  return server;
}

/** As Node's HTTP server sets them for the connections that it accepts itself. */
const socketOptions = { allowHalfOpen: true, noDelay: true };

/** The address of a listening server. */
export type Listening = { readonly url: string; readonly port: number };

/** Starts to listen; port 0: any free port. Rejects if the address isn't available. */
export async function listen(
  server: FastifyInstance,
  { host, port }: { readonly host: string; readonly port: number },
): Promise<Listening> {
  await server.ready();
  const options = await findListenOptions(host, port);
  // Fastify needs its own listener, because Node only checks the timeouts of a listening server.
  const url = await server.listen(options);
  const bound = { ...options, port: getListeningPort(server.server) };
  if (options.reusePort) {
    const accept = (socket: Socket) => server.server.emit('connection', socket);
    closeListenersOnShutdown(server, await openListeners(bound, accept, socketOptions));
  }
  return { url, port: bound.port };
}

/** Fastify with our limits, and our own responses for cases where it has no reply object yet. */
function createFastify(options: HttpServerOptions, limits: HttpLimits): FastifyInstance {
  const rejections = options.metrics.counter(
    'http_rejections_total',
    'Connections that were lost or sent invalid HTTP, by the code of the response.',
    ['code'],
  );
  const { rewriteUrl } = options;
  return fastify<RawServerDefault, IncomingMessage, ServerResponse>({
    logger: false,
    trustProxy: options.trustProxy ?? false,
    bodyLimit: limits.bodyBytesMax,
    // With little CPU, a start can exceed the default of 10 s.
    pluginTimeout: 120_000,
    connectionTimeout: limits.idleTimeoutMs,
    requestTimeout: limits.requestTimeoutMs,
    keepAliveTimeout: limits.keepAliveTimeoutMs,
    forceCloseConnections: 'idle',
    // During a shutdown, requests on open connections still get normal responses.
    return503OnClosing: false,
    ...(rewriteUrl && { rewriteUrl: ({ url = '/' }: IncomingMessage) => rewriteUrl(url) }),
    routerOptions: { maxParamLength: limits.paramLengthMax },
    http: {
      maxHeaderSize: limits.headersBytesMax,
      connectionsCheckingInterval: limits.timeoutCheckIntervalMs,
      // Checked in rejectEarly, because Node's own response has no body.
      requireHostHeader: false,
    },
    schemaController: {
      compilersFactory: {
        buildValidator: reuseCompiler((schemas: SharedSchemas) =>
          createValidatorCompiler(schemas, options.ajv ?? {}),
        ),
        buildSerializer: reuseCompiler(createSerializerCompiler),
      },
    },
    clientErrorHandler: (error, socket) => {
      const problem = toConnectionProblem(error, limits);
      rejections.inc({ code: problem?.code ?? 'gone' });
      sendOnSocket(socket, problem);
    },
    frameworkErrors: (error, request, reply) => {
      const problem = toWindlassError(error, null, limits);
      rejections.inc({ code: problem.code });
      sendOnResponse(request.raw, reply.raw, problem);
    },
  });
}

/** Rejects invalid requests before their body is read. */
function rejectEarly(
  server: FastifyInstance,
  limits: HttpLimits,
  listMethods: (path: string) => readonly string[],
): void {
  server.addHook('onRequest', (request, reply, done) => {
    reply.headers(securityHeaders);
    if (request.url.length > limits.urlLengthMax) {
      done(uriTooLong(limits.urlLengthMax));
    } else if (request.raw.httpVersion === '1.1' && request.headers.host === undefined) {
      done(new WindlassError('malformed-request', 'The Host header is missing.'));
    } else if (request.is404) {
      const error = handleUnrouted(request, reply, listMethods);
      if (error !== null) done(error);
    } else {
      done();
    }
  });
  server.addHook('preValidation', (request, _reply, done) => {
    done(checkUnsafeValues(request, limits) ?? undefined);
  });
}

function readBodies(server: FastifyInstance): void {
  server.removeAllContentTypeParsers();
  server.addContentTypeParser(
    'application/json',
    { parseAs: 'buffer' },
    (request: FastifyRequest, body: Buffer, done) => {
      const encoding = request.headers['content-encoding'] ?? 'identity';
      if (encoding !== 'identity') {
        const detail = 'Bodies must not have a content encoding.';
        done(new WindlassError('unsupported-media-type', detail));
        return;
      }
      const read = readJsonBody(body);
      if (read.ok) done(null, read.value);
      else done(read.error);
    },
  );
}

/** Appends a newline, so that the prompt starts on a new line after curl. Not for streams. */
function endJsonWithNewline(server: FastifyInstance): void {
  server.addHook('onSend', (_request, reply, payload, done) => {
    const isJson = String(reply.getHeader('content-type')).includes('json');
    done(null, isJson && typeof payload === 'string' ? `${payload}\n` : payload);
  });
}

/** Handles requests without a route: responds to OPTIONS (null), or returns 404 or 405. */
function handleUnrouted(
  request: FastifyRequest,
  reply: FastifyReply,
  listMethods: (path: string) => readonly string[],
): WindlassError | null {
  const methods = listMethods(getUrlPath(request.url));
  if (methods.length === 0) return new WindlassError('not-found', 'This path does not exist.');
  reply.header('allow', methods.join(', '));
  if (request.method === 'OPTIONS') {
    void reply.code(204).send();
    return null;
  }
  const detail = `This path does not support ${request.method}, only ${methods.join(', ')}.`;
  return new WindlassError('method-not-allowed', detail);
}

function sendProblem(
  error: WindlassError,
  request: FastifyRequest,
  reply: FastifyReply,
): FastifyReply {
  const retryAfterMs = error.retryAfterMs ?? defaultRetryAfterMs(error);
  if (retryAfterMs !== null) reply.header('retry-after', Math.ceil(retryAfterMs / 1000));
  // Sent as text, so that a route's schema for this status can't remove members of the document.
  return reply
    .code(error.status)
    .header('cache-control', 'no-store')
    .type(problemMediaType)
    .serializer(String)
    .send(JSON.stringify(toProblem(error, getUrlPath(request.url))));
}

function defaultRetryAfterMs({ code }: WindlassError): number | null {
  const waits = code === 'rate-limited' || code === 'unavailable' || code === 'queue-full';
  return waits ? retryAfterMsDefault : null;
}

function uriTooLong(limit: number): WindlassError {
  return new WindlassError('uri-too-long', `The URL is longer than ${limit} characters.`, {
    fields: [{ field: 'url', message: `must have at most ${limit} characters`, limit }],
  });
}

/** The only place that logs the cause of a failed request. Client errors aren't logged. */
function logFailure(log: Log, error: WindlassError, request: FastifyRequest): void {
  if (error.status < 500) return;
  const logFields = { code: error.code, method: request.method, path: getUrlPath(request.url) };
  if (error.code !== 'internal') log.warn('http_request_failed', { ...logFields, error });
  else log.error('http_request_failed', { ...logFields, error: error.cause ?? error });
}

/**
 * Creates a serializer compiler for Fastify, with the schemas that the app shared with addSchema.
 * Each schema is compiled only once, for its first response. Compiling all of them added more than
 * a second of CPU time to the API's start.
 */
function createSerializerCompiler(sharedSchemas: unknown, options?: Options): SerializerCompiler {
  const schemas = Object.entries(isObject(sharedSchemas) ? sharedSchemas : {}).map(
    ([$id, schema]) => [
      $id,
      isObject(schema) && schema[verbatimKeyword] === true ? { $id } : schema,
    ],
  );
  const compile = SerializerSelector()(Object.fromEntries(schemas), options);
  const compiled = new Map<string, Serializer>();
  return (route: RouteDefinition) => {
    const text = JSON.stringify(route.schema);
    return (body) => {
      const serialize = compiled.getOrInsertComputed(text, () => compile(route));
      return serialize(body);
    };
  };
}
