/** Endpoints that every app has: health, readiness, metrics and build information. */

import { getErrorMessage } from '@windlass/base';
import type { Health, HealthReport } from '@windlass/lifecycle';
import type { Log, Metrics } from '@windlass/telemetry';
import type { FastifyInstance, FastifySchema } from 'fastify';

/** Hides these routes in the API's OpenAPI document (an extension of @fastify/swagger). */
const hiddenSchema: FastifySchema & { readonly hide: true } = { hide: true };
const hidden = { schema: hiddenSchema };

export type ProbeOptions = {
  readonly log: Log;
  readonly metrics: Metrics;
  readonly health: Health;
  /** More data for `/actuator/info`. It is public, so it must not contain secrets. */
  readonly info?: (() => Readonly<Record<string, unknown>>) | undefined;
  /** For an app whose pod must not be ready immediately. Enables `/actuator/health/startup`. */
  readonly hasStarted?: (() => boolean) | undefined;
};

export function addProbes(server: FastifyInstance, options: ProbeOptions): void {
  const { log, metrics, health, info, hasStarted } = options;
  const startedAt = new Date().toISOString();
  let isStopping = false;
  let failedBefore = '';
  let hasBeenReady = false;
  server.addHook('preClose', (done) => {
    isStopping = true;
    done();
  });

  for (const path of ['/health', '/actuator/health', '/actuator/health/liveness']) {
    server.get(path, hidden, async (_request, reply) => {
      const report = await health.live();
      return reply.code(report.ok ? 200 : 503).send({
        status: report.ok ? 'healthy' : 'unhealthy',
        components: toStates(report, 'running', 'failed'),
      });
    });
  }
  for (const path of ['/ready', '/actuator/health/readiness']) {
    server.get(path, hidden, async (_request, reply) => {
      const report = await health.ready();
      hasBeenReady ||= report.ok;
      // Until the first success, the process is starting. This isn't an error, and needs no stack.
      const failed = listFailures(report, hasBeenReady ? (error) => error : getErrorMessage);
      const failedNow = Object.keys(failed).join();
      if (failedNow !== failedBefore) {
        failedBefore = failedNow;
        const level = failedNow === '' || !hasBeenReady ? 'info' : 'warn';
        log[level]('readiness_changed', { ready: report.ok, ...failed });
      }
      const ready = report.ok && !isStopping;
      const readiness = ready ? 'ready' : 'not-ready';
      return reply.code(ready ? 200 : 503).send({
        status: isStopping ? 'stopping' : readiness,
        dependencies: toStates(report, 'ready', 'unavailable'),
      });
    });
  }
  if (hasStarted !== undefined) {
    server.get('/actuator/health/startup', hidden, (_request, reply) =>
      hasStarted()
        ? reply.send({ status: 'started' })
        : reply.code(503).send({ status: 'starting' }),
    );
  }
  server.get('/metrics', hidden, async (_request, reply) =>
    reply.type(metrics.contentType).send(await metrics.text()),
  );
  server.get('/info', hidden, (_request, reply) =>
    reply.send({ ...metrics.build, node: process.version, startedAt }),
  );
  server.get('/actuator/info', hidden, (_request, reply) => {
    const build = { ...metrics.build, runtime: `Node.js ${process.version}` };
    return reply.send({ ...info?.(), build, startedAt });
  });
}

/** States by name. Reasons are only logged, because these endpoints are public. */
function toStates({ components }: HealthReport, good: string, bad: string): Record<string, string> {
  return Object.fromEntries(
    Object.entries(components).map(([name, { ok }]) => [name, ok ? good : bad]),
  );
}

/** The failed checks by name, with their reasons. */
function listFailures(
  { components }: HealthReport,
  shown: (error: unknown) => unknown,
): Readonly<Record<string, unknown>> {
  return Object.fromEntries(
    Object.entries(components).flatMap(([name, component]) =>
      component.ok ? [] : [[name, shown(component.error)]],
    ),
  );
}
