/**
 * Listens to the lease consumers over core NATS. Each process of the API has its own
 * subscription, and keeps the state in memory. It needs neither AWS nor PostgreSQL.
 *
 * Read next: src/status in @windlass/stream-model.
 */
import type { Clock } from '@windlass/base';
import type { Diagnosis, PartReport } from '@windlass/diagnosis';
import { runLoop } from '@windlass/lifecycle';
import { type Bus, type CoreMessage, patterns, subscribeCore } from '@windlass/nats';
import {
  diagnoseStreams,
  presentStreams,
  reportStreams,
  type Streams,
  WorkerRegistry,
} from '@windlass/stream-model/status';
import type { Log, Metrics } from '@windlass/telemetry';
import { parseStatus } from './parse-status.ts';

/** The client needs up to 20 s to notice a dead connection. By then, all workers would time out. */
const pingMs = 1_000;
/** A sender repeats its invalid message every few seconds. */
const warnIntervalMs = 60_000;

export type StreamDeps = {
  /** Whether any consumer has reported its status. */
  readonly isConnected: () => boolean;
  readonly read: () => Streams;
  readonly report: () => PartReport;
  /** The applications with this name, including healthy ones. */
  readonly diagnose: (name: string) => readonly Diagnosis[];
};

export type StreamMonitor = StreamDeps & {
  /** Call it once, when NATS is first reached. */
  readonly listen: (bus: Bus) => void;
  readonly stop: () => void;
};

export function createStreamMonitor(options: {
  readonly subjectPrefix: string;
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: Metrics;
}): StreamMonitor {
  const { clock, log, metrics, subjectPrefix } = options;
  const registry = new WorkerRegistry(clock.monotonicMs());
  const snapshot = () => registry.snapshot(clock.monotonicMs(), clock.nowMs());
  const controller = new AbortController();
  const { signal } = controller;
  const rejected = metrics.counter(
    'stream_statuses_rejected_total',
    'Status messages from lease consumers that were malformed or exceeded a limit.',
    [],
  );
  let warnedMs = -Infinity;

  function onMessage(message: CoreMessage): void {
    const nowMs = clock.monotonicMs();
    const status = parseStatus(message);
    const reason = status.ok ? registry.receive(status.value, nowMs) : status.error;
    if (reason === null) return;
    rejected.inc();
    if (nowMs - warnedMs < warnIntervalMs) return;
    warnedMs = nowMs;
    log.warn('stream_status_rejected', { subject: message.subject, reason });
  }

  /** That NATS is down is a result too, and has its own alert. */
  async function ping(bus: Bus): Promise<boolean> {
    const sentMs = clock.monotonicMs();
    await bus.ping().then(
      () => registry.listenedUntil(sentMs),
      () => registry.interrupted(),
    );
    return true;
  }

  return {
    isConnected: () => snapshot().applications.length > 0,
    read: () => presentStreams(snapshot()),
    report: () => reportStreams(snapshot()),
    diagnose: (name) => diagnoseStreams(snapshot(), name),
    listen: (bus) => {
      if (signal.aborted) return;
      const subject = patterns.workerStatuses(subjectPrefix);
      const { stop } = subscribeCore(bus, {
        subject,
        onMessage,
        onGap: () => registry.interrupted(),
      });
      signal.addEventListener('abort', stop, { once: true });
      const loop = { name: 'stream monitor', intervalMs: pingMs, run: () => ping(bus) };
      void runLoop(loop, signal, options);
    },
    stop: () => controller.abort(),
  };
}
