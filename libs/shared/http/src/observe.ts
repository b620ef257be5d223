/** Observes all requests: duration, log entry, span, and trace context. */
import { type Log, type Metrics, startSpan } from '@windlass/telemetry';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { getUrlPath } from './raw-responses.ts';

/** Routes that probes and scrapers call every few seconds: logged at debug, without spans. */
const probePaths: ReadonlySet<string> = new Set([
  '/health',
  '/actuator/health',
  '/actuator/health/liveness',
  '/actuator/health/readiness',
  '/actuator/health/startup',
  '/actuator/info',
  '/ready',
  '/metrics',
  '/metrics/problems',
  '/info',
]);

/** The client disconnected before the response. nginx uses the same number. */
const clientLeftStatus = 499;

/** Label for requests without a route, because each path would create its own time series. */
const unmatchedRoute = 'unmatched';

export function observeRequests(server: FastifyInstance, log: Log, metrics: Metrics): void {
  const duration = metrics.histogram(
    'http_request_duration_seconds',
    'Time from the arrival of the headers to the end of the response.',
    ['method', 'route', 'status'],
  );
  const inFlight = metrics.gauge('http_requests_in_flight', 'Requests in progress.');

  server.addHook('onRequest', (request, reply, done) => {
    const startedMs = performance.now();
    const route = request.routeOptions.url ?? unmatchedRoute;
    const { method } = request;
    const { traceparent } = request.headers;
    const isProbe = probePaths.has(route);
    const span = isProbe
      ? null
      : startSpan(
          `${method} ${route}`,
          { 'http.request.method': method, 'http.route': route },
          'server',
          typeof traceparent === 'string' ? traceparent : null,
        );
    inFlight.inc();
    reply.raw.once('close', () => {
      const { writableFinished, statusCode } = reply.raw;
      const status = writableFinished || statusCode === 101 ? statusCode : clientLeftStatus;
      const durationMs = performance.now() - startedMs;
      inFlight.dec();
      // A WebSocket's duration is not a latency.
      if (status !== 101)
        duration.observe({ method, route, status: String(status) }, durationMs / 1000);
      span?.setAttribute('http.response.status_code', status);
      span?.end(status >= 500 ? new Error(`status ${status}`) : undefined);
      const event = isProbe ? log.debug : log.info;
      event('http_request', toLogFields(request, reply, status, durationMs));
    });
    if (span === null) done();
    else span.run(done);
  });
}

function toLogFields(
  request: FastifyRequest,
  reply: FastifyReply,
  status: number,
  durationMs: number,
): Readonly<Record<string, unknown>> {
  const idempotencyKey = reply.getHeader('x-request-id');
  return {
    method: request.method,
    path: getUrlPath(request.url),
    status,
    duration_ms: Math.round(durationMs * 100) / 100,
    ...(typeof idempotencyKey === 'string' && { request_id: idempotencyKey }),
  };
}
