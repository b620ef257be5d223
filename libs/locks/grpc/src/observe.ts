/**
 * Observes all calls of a server: duration, log entry (debug) and span. This happens where handlers
 * are called (handlers.ts), because an interceptor of grpc-js would double the cost of a call.
 */
import type { Metadata } from '@grpc/grpc-js';
import { type Log, type Metrics, type Span, startSpan } from '@windlass/telemetry';
import { getCodeName, isServerError } from './grpc-error.ts';

/** Observes the calls of one server. */
export type CallObserver = (path: string) => MethodObserver;

export type MethodObserver = {
  /** Starts to observe a call with this metadata. */
  readonly begin: (metadata: Metadata) => ObservedCall;
  /** Counts a message that couldn't be decoded. */
  readonly malformed: () => void;
};

export type ObservedCall = {
  /** Runs the function in the caller's trace. */
  readonly run: <Value>(work: () => Value) => Value;
  /** Ends the observation. Later calls are ignored. */
  readonly end: (code: number) => void;
};

/** For streams with their own metrics, where a trace per message would be too expensive. */
export const unobserved: MethodObserver = {
  begin: () => ({ run: (work) => work(), end: () => undefined }),
  malformed: () => undefined,
};

export function observeCalls(log: Log, metrics: Metrics): CallObserver {
  const duration = metrics.histogram(
    'grpc_request_duration_seconds',
    'Time from the complete request, or the start of a stream, to the status.',
    ['method', 'code'],
  );
  const inFlight = metrics.gauge('grpc_requests_in_flight', 'Calls in progress.');
  const malformed = metrics.counter(
    'grpc_malformed_messages_total',
    'Messages that could not be decoded. Each one fails its call.',
    ['method'],
  );
  return (method) => {
    const name = method.slice(1);
    const onComplete = (code: number, durationMs: number, span: Span) => {
      inFlight.dec();
      duration.observe({ method, code: getCodeName(code) }, durationMs / 1000);
      span.setAttribute('rpc.grpc.status_code', code);
      span.end(isServerError({ code }) ? new Error(getCodeName(code)) : undefined);
      log.debug('grpc_request', { method, code: getCodeName(code), duration_ms: durationMs });
    };
    return {
      begin: (metadata) => {
        const startedMs = performance.now();
        const span = startSpan(name, attributes, 'server', getTraceparent(metadata));
        let isOver = false;
        inFlight.inc();
        return {
          run: span.run,
          end: (code) => {
            if (isOver) return;
            isOver = true;
            onComplete(code, performance.now() - startedMs, span);
          },
        };
      },
      malformed: () => malformed.inc({ method }),
    };
  };
}

const attributes = { 'rpc.system': 'grpc' };

function getTraceparent(metadata: Metadata): string | null {
  const [value] = metadata.get('traceparent');
  return typeof value === 'string' ? value : null;
}
