/**
 * Spans, exported over OTLP/HTTP if an endpoint is set. Without an endpoint, they cost nothing.
 * trace-context.ts holds the context, so OpenTelemetry's own context manager isn't needed.
 */
import {
  type Context,
  type Span as OtelSpan,
  ROOT_CONTEXT,
  SpanKind,
  SpanStatusCode,
  TraceFlags,
  type Tracer,
  trace,
} from '@opentelemetry/api';
import { assert } from '@windlass/base';
import { sanitizeText } from './fields.ts';
import { currentTraceparent, runWithTraceparent, validTraceparent } from './trace-context.ts';

export type SpanAttributes = Readonly<Record<string, string | number | boolean>>;

/** The role of a span in a call, in OpenTelemetry's terms. */
export type SpanRole = 'internal' | 'server' | 'client' | 'producer' | 'consumer';

/** A running span. Without tracing, it does nothing. */
export type Span = {
  /** The span's own context, for messages. Without tracing, the context that was passed in. */
  readonly traceparent: string | null;
  readonly setAttribute: (name: string, value: string | number | boolean) => void;
  /** Runs a function in this span. New spans and messages become its children. */
  readonly run: <Value>(fn: () => Value) => Value;
  /** Ends the span. Later calls do nothing. With an error, the span is marked as failed. */
  readonly end: (error?: unknown) => void;
};

const kinds: Readonly<Record<SpanRole, SpanKind>> = {
  internal: SpanKind.INTERNAL,
  server: SpanKind.SERVER,
  client: SpanKind.CLIENT,
  producer: SpanKind.PRODUCER,
  consumer: SpanKind.CONSUMER,
};

let activeTracer: Tracer | null = null;

export type TracingOptions = {
  readonly app: string;
  /** Base URL of the collector, such as `http://collector:4318`; null: no export. */
  readonly otlpEndpoint: string | null;
};

/**
 * Turns tracing on for the process, if there is an endpoint. Can only be on once. `stop` exports
 * the remaining spans within 5 s.
 */
export async function startTracing({
  app,
  otlpEndpoint,
}: TracingOptions): Promise<{ readonly stop: () => Promise<void> }> {
  if (otlpEndpoint === null) return { stop: async () => undefined };
  const { createOtlpTracer } = await import('./otlp-tracer.ts');
  assert(activeTracer === null, 'tracing is started twice in one process');
  const { shutdown, tracer } = createOtlpTracer(app, otlpEndpoint);
  activeTracer = tracer;
  return {
    stop: async () => {
      activeTracer = null;
      await shutdown();
    },
  };
}

/**
 * Starts a span in the current trace, or in one from outside. The caller must end it. To trace a
 * whole function, use withSpan.
 *
 * @param traceparent from an incoming message or request; default: the current one
 */
export function startSpan(
  name: string,
  attributes: SpanAttributes,
  role: SpanRole = 'internal',
  traceparent: string | null = currentTraceparent(),
): Span {
  const parent = validTraceparent(traceparent);
  if (activeTracer === null) return parent === null ? untraced : untracedUnder(parent);
  const span = activeTracer.startSpan(name, { kind: kinds[role], attributes }, toContext(parent));
  const own = formatTraceparent(span);
  return {
    traceparent: own,
    setAttribute: (key, value) => span.setAttribute(key, value),
    run: (fn) => runWithTraceparent(own, fn),
    end: (error) => endSpan(span, error),
  };
}

/**
 * Runs a function as a span, and waits for its promise. An error marks the span as failed, and is
 * thrown again. Without tracing, this only calls the function.
 */
export function withSpan<Value>(
  name: string,
  attributes: SpanAttributes,
  fn: (span: Span) => Value,
  role: SpanRole = 'internal',
): Value {
  if (activeTracer === null) return fn(untraced);
  const span = startSpan(name, attributes, role);
  return span.run(() => {
    let value: Value;
    try {
      value = fn(span);
    } catch (error) {
      span.end(error);
      throw error;
    }
    if (value instanceof Promise) {
      value.then(
        () => span.end(),
        (error: unknown) => span.end(error),
      );
    } else {
      span.end();
    }
    return value;
  });
}

const untraced: Span = {
  get traceparent() {
    return currentTraceparent();
  },
  setAttribute: () => undefined,
  run: (fn) => fn(),
  end: () => undefined,
};

function untracedUnder(traceparent: string): Span {
  return { ...untraced, traceparent, run: (fn) => runWithTraceparent(traceparent, fn) };
}

function toContext(traceparent: string | null): Context {
  if (traceparent === null) return ROOT_CONTEXT;
  return trace.setSpanContext(ROOT_CONTEXT, {
    traceId: traceparent.slice(3, 35),
    spanId: traceparent.slice(36, 52),
    traceFlags: Number.parseInt(traceparent.slice(53), 16) & TraceFlags.SAMPLED,
    isRemote: true,
  });
}

function formatTraceparent(span: OtelSpan): string {
  const { traceId, spanId, traceFlags } = span.spanContext();
  return `00-${traceId}-${spanId}-${traceFlags.toString(16).padStart(2, '0')}`;
}

function endSpan(span: OtelSpan, error: unknown): void {
  if (error !== undefined) {
    const message = error instanceof Error ? `${error.name}: ${sanitizeText(error.message)}` : '';
    span.setStatus({ code: SpanStatusCode.ERROR, message });
  }
  span.end();
}
