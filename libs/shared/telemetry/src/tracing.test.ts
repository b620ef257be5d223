import { execFile } from 'node:child_process';
import http from 'node:http';
import { text } from 'node:stream/consumers';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { promisify } from 'node:util';
import { context, propagation, trace } from '@opentelemetry/api';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { currentTraceparent, runWithTraceparent } from './trace-context.ts';
import { startSpan, startTracing, withSpan } from './tracing.ts';

const traceId = '4bf92f3577b34da6a3ce929d0e0e4736';
const incoming = `00-${traceId}-00f067aa0ba902b7-01`;

describe('the trace context', () => {
  it('is kept in asynchronous calls, and ends with its function', async () => {
    await runWithTraceparent(incoming, async () => {
      await nextTurn();
      expect(currentTraceparent()).toBe(incoming);
    });
    expect(currentTraceparent()).toBeNull();
  });

  it("isn't shared with concurrent calls", async () => {
    const other = incoming.replace('00f067aa0ba902b7', '00f067aa0ba902b8');
    const seen = await Promise.all(
      [incoming, other, null].map((traceparent) =>
        runWithTraceparent(traceparent, async () => {
          await nextTurn();
          return currentTraceparent();
        }),
      ),
    );
    expect(seen).toEqual([incoming, other, null]);
  });

  it.each([
    '',
    'nonsense',
    incoming.toUpperCase(),
    `01${incoming.slice(2)}`,
    `00-${'0'.repeat(32)}-00f067aa0ba902b7-01`,
    `00-${traceId}-${'0'.repeat(16)}-01`,
    `${incoming}-more`,
    `${incoming}\n`,
    undefined,
    null,
  ])('ignores %j', (traceparent) => {
    expect(runWithTraceparent(traceparent, currentTraceparent)).toBeNull();
  });
});

describe('without an endpoint', () => {
  it('a span is only a function call, and the context is still passed on', async () => {
    const tracing = await startTracing({ app: 'demo', otlpEndpoint: null });
    const seen = runWithTraceparent(incoming, () =>
      withSpan('work', { a: 1 }, (span) => [span.traceparent, currentTraceparent()]),
    );
    expect(seen).toEqual([incoming, incoming]);
    const span = startSpan('request', {}, 'server', incoming);
    expect(span.run(currentTraceparent)).toBe(incoming);
    expect(startSpan('request', {}, 'server', 'nonsense').run(currentTraceparent)).toBeNull();
    span.setAttribute('a', 1);
    span.end();
    await tracing.stop();
  });
});

type ExportedSpan = {
  readonly name: string;
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly kind: number;
  readonly status: { readonly code: number; readonly message?: string };
};

/** The spans of an export in OTLP's JSON format; none if it was sent to another path. */
async function spansIn(request: http.IncomingMessage): Promise<readonly ExportedSpan[]> {
  const { resourceSpans } = JSON.parse(await text(request));
  const spans = resourceSpans[0].scopeSpans.flatMap(
    (scope: { readonly spans: unknown }) => scope.spans,
  );
  return request.url === '/v1/traces' ? spans : [];
}

describe('with an endpoint', () => {
  const spans: ExportedSpan[] = [];
  let collector: http.Server;
  let endpoint = '';
  beforeEach(async () => {
    spans.length = 0;
    collector = http.createServer((request, response) => {
      void spansIn(request).then((received) => {
        spans.push(...received);
        return response.setHeader('content-type', 'application/json').end('{}');
      });
    });
    await new Promise<void>((resolve) => collector.listen(0, '127.0.0.1', resolve));
    const address = collector.address();
    endpoint = `http://127.0.0.1:${typeof address === 'object' ? address?.port : 0}/`;
  });
  afterEach(() => new Promise((resolve) => collector.close(resolve)));

  it('exports spans with their parents when it stops', async () => {
    const tracing = await startTracing({ app: 'demo', otlpEndpoint: endpoint });
    const request = startSpan('POST /x', { route: '/x' }, 'server', incoming);
    const published = await request.run(() =>
      withSpan('store', {}, async () => {
        await nextTurn();
        return withSpan('publish', {}, () => currentTraceparent(), 'producer');
      }),
    );
    request.end();
    await tracing.stop();

    expect(published).toMatch(new RegExp(`^00-${traceId}-[0-9a-f]{16}-01$`));
    const byName = new Map(spans.map((span) => [span.name, span]));
    expect([...byName.keys()].toSorted()).toEqual(['POST /x', 'publish', 'store']);
    expect(new Set(spans.map((span) => span.traceId))).toEqual(new Set([traceId]));
    expect(byName.get('POST /x')).toMatchObject({ parentSpanId: '00f067aa0ba902b7', kind: 2 });
    expect(byName.get('store')?.parentSpanId).toBe(byName.get('POST /x')?.spanId);
    expect(byName.get('publish')?.parentSpanId).toBe(byName.get('store')?.spanId);
    expect(byName.get('publish')?.kind).toBe(4);
  });

  it('marks failed spans, without secrets, and passes the error on', async () => {
    const tracing = await startTracing({ app: 'demo', otlpEndpoint: endpoint });
    const error = new Error('postgres://u:hunter2@db is down');
    const fails = () => {
      throw error;
    };
    expect(() => withSpan('sync', {}, fails)).toThrow(error);
    await expect(withSpan('async', {}, async () => fails())).rejects.toBe(error);
    await tracing.stop();
    expect(spans.map(({ name, status }) => [name, status.code])).toEqual([
      ['sync', 2],
      ['async', 2],
    ]);
    expect(spans[0]?.status.message).toBe('Error: postgres://***@db is down');
  });

  it("doesn't record traces that the caller doesn't sample", async () => {
    const tracing = await startTracing({ app: 'demo', otlpEndpoint: endpoint });
    startSpan('quiet', {}, 'server', incoming.replace(/01$/, '00')).end();
    await tracing.stop();
    expect(spans).toEqual([]);
  });

  it("shares traces with spans that are started through OpenTelemetry's API", async () => {
    const tracing = await startTracing({ app: 'demo', otlpEndpoint: endpoint });
    const tracer = trace.getTracer('other');
    const sent = {};
    // As the instrumentation of an HTTP server does, before our server reads the same header.
    const extracted = propagation.extract(context.active(), { traceparent: incoming });
    await tracer.startActiveSpan('their server', {}, extracted, async (server) => {
      const request = startSpan('our request', {}, 'server', incoming);
      await request.run(async () => {
        await nextTurn();
        tracer.startActiveSpan('their call', (call) => {
          withSpan('our step', {}, () => propagation.inject(context.active(), sent));
          call.end();
        });
      });
      request.end();
      startSpan('our request without a header', {}, 'server', null).end();
      runWithTraceparent(null, () => withSpan('our batch', {}, () => undefined));
      server.end();
    });
    await tracing.stop();

    const names = new Map(spans.map(({ spanId, name }) => [spanId, name]));
    const parents = spans.map(({ name, parentSpanId: id }) => [name, names.get(id ?? '') ?? id]);
    expect(Object.fromEntries(parents)).toStrictEqual({
      'their server': '00f067aa0ba902b7',
      'our request': 'their server',
      'their call': 'our request',
      'our step': 'their call',
      'our request without a header': 'their server',
      'our batch': undefined,
    });
    const step = spans.find(({ name }) => name === 'our step');
    expect(sent).toEqual({ traceparent: `00-${traceId}-${step?.spanId}-01` });
  });

  it('keeps the first provider of a process until it stops, and can then start again', async () => {
    for (const name of ['first', 'after the restart']) {
      const tracing = await startTracing({ app: 'demo', otlpEndpoint: endpoint });
      await (await startTracing({ app: 'second', otlpEndpoint: `${endpoint}other` })).stop();
      startSpan(name, {}).end();
      await tracing.stop();
    }
    expect(spans.map(({ name }) => name)).toEqual(['first', 'after the restart']);
  });
});

it('uses the provider and context manager that `--import` has registered', async () => {
  const resolve = (name: string) => import.meta.resolve(`@opentelemetry/${name}`);
  const preload = `
    import { createRequire } from 'node:module';
    import { AsyncLocalStorageContextManager } from '${resolve('context-async-hooks')}';
    import { SimpleSpanProcessor, TracerProvider } from '${resolve('sdk-trace')}';
    const { context, trace } = createRequire('${import.meta.url}')('@opentelemetry/api');
    const print = ([span]) => console.log(span.name, span.parentSpanContext !== undefined);
    const spanProcessors = [new SimpleSpanProcessor({ exporter: { export: print } })];
    context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
    trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors }));`;
  const script = `
    import { trace } from '@opentelemetry/api';
    import { startTracing, withSpan } from './index.ts';
    await (await startTracing({ app: 'demo', otlpEndpoint: null })).stop();
    withSpan('ours', {}, () => trace.getTracer('other').startSpan('theirs').end());`;
  const preloadUrl = `data:text/javascript,${encodeURIComponent(preload)}`;
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ['--import', preloadUrl, '--input-type=module', '-e', script],
    { cwd: import.meta.dirname, timeout: 90_000 },
  );
  expect(stdout).toBe('theirs true\nours false\n');
});
