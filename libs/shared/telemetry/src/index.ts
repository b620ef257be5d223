/** Log, metrics and traces. Read next: log.ts, tracing.ts. */

export { createLog, type Log, LogLevel, type LogOptions } from './log.ts';
export { createMetrics, type Metrics, runningBuild } from './metrics.ts';
export { currentTraceparent, runWithTraceparent } from './trace-context.ts';
export { type Span, startSpan, startTracing, withSpan } from './tracing.ts';
