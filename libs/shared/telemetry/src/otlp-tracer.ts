/**
 * OpenTelemetry's SDK with an exporter for OTLP/HTTP. This is a separate file because it is only
 * loaded if traces are exported. Without it, a process needs about 10 MiB less.
 */

import { propagation, trace } from '@opentelemetry/api';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import { OTLPTraceExporter } from '@opentelemetry/exporter-trace-otlp-http';
import { resourceFromAttributes } from '@opentelemetry/resources';
import { BatchSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace';
import { EgressAgent, findEgressProxy } from '@windlass/proxy';

/** Spans that wait for export. More are dropped, so that a slow collector can't fill the memory. */
const queuedSpansMax = 2_048;
/** Spans per export. OTLP collectors accept 4 MiB, and our spans have about 1 KiB. */
const batchSpansMax = 512;
/** Timeout of an export, and of the last flush at shutdown. */
const exportTimeoutMs = 5_000;

/**
 * Registers the global tracer provider and propagator, unless the process already has them.
 *
 * @param endpoint base URL of the collector
 * @returns a function that exports the remaining spans, and removes what was registered
 */
export function registerOtlpTracer(app: string, endpoint: string): () => Promise<void> {
  const proxy = findEgressProxy(new URL(endpoint));
  const exporter = new OTLPTraceExporter({
    url: `${endpoint.replace(/\/+$/, '')}/v1/traces`,
    timeoutMillis: exportTimeoutMs,
    ...(proxy && { httpAgentOptions: () => new EgressAgent({ keepAlive: true }) }),
  });
  const provider = new TracerProvider({
    resource: resourceFromAttributes({ 'service.name': app }),
    spanProcessors: [
      new BatchSpanProcessor({
        exporter,
        maxQueueSize: queuedSpansMax,
        maxExportBatchSize: batchSpansMax,
        exportTimeoutMillis: exportTimeoutMs,
      }),
    ],
  });
  const ownsProvider = trace.setGlobalTracerProvider(provider);
  const ownsPropagator = propagation.setGlobalPropagator(new W3CTraceContextPropagator());
  return () => {
    if (ownsProvider) trace.disable();
    if (ownsPropagator) propagation.disable();
    return provider.shutdown();
  };
}
