/**
 * Listens to the lease consumers over core NATS. Each process of the API listens for itself, and
 * keeps what it hears in memory. It needs neither AWS nor PostgreSQL.
 *
 * Read next: application.ts (what is remembered), findings.ts (what is a problem).
 */
import { type Clock, pause } from '@windlass/base';
import { type Bus, type CoreMessage, patterns, subscribeCore } from '@windlass/nats';
import type { Log, Metrics } from '@windlass/telemetry';
import type { Diagnosis, PartReport } from '../overview/diagnosis.ts';
import { diagnoseStreams, presentStreams, reportStreams } from './present.ts';
import { WorkerRegistry } from './roster.ts';
import type { Streams } from './schemas.ts';

/** The client needs up to 20 s to notice a dead connection. By then, all workers would seem silent. */
const pingMs = 1_000;
/** A sender repeats its bad message every few seconds. */
const warnEachMs = 60_000;

export type StreamDeps = {
  /** Whether a consumer has been heard of. */
  readonly isConnected: () => boolean;
  readonly read: () => Streams;
  readonly report: () => PartReport;
  /** The applications with this name, also healthy ones. */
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
    'stream_statuses_refused_total',
    'Messages of lease consumers that were malformed, or above a limit.',
    [],
  );
  let warnedMs = -Infinity;

  function onMessage(message: CoreMessage): void {
    const nowMs = clock.monotonicMs();
    const reason = registry.receive(message, nowMs);
    if (reason === null) return;
    rejected.inc();
    if (nowMs - warnedMs < warnEachMs) return;
    warnedMs = nowMs;
    log.warn('stream_status_refused', { subject: message.subject, reason });
  }

  async function keepPinging(bus: Bus): Promise<void> {
    while (!signal.aborted) {
      const sentMs = clock.monotonicMs();
      await bus.ping().then(
        () => registry.listenedUntil(sentMs),
        () => registry.interrupted(),
      );
      await pause(pingMs, signal);
    }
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
      void keepPinging(bus);
    },
    stop: () => controller.abort(),
  };
}
