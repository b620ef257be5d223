/** Metrics of this adapter. One set per process, for all connections and consumers. */
import type { Metrics } from '@windlass/telemetry';

export type ConnectionMetrics = {
  readonly connected: (isConnected: boolean) => void;
  readonly event: (event: string) => void;
};

type Verdicts = 'ack' | 'retry' | 'drop' | 'lost';

export type ConsumerMetrics = {
  readonly message: (verdict: Verdicts) => void;
  readonly handled: (seconds: number) => void;
  readonly inFlight: (count: number) => void;
  readonly redelivery: () => void;
  readonly backlog: (waiting: number, unacknowledged: number) => void;
  readonly restart: (reason: string) => void;
};

export type NatsMetrics = ConnectionMetrics & {
  readonly published: (outcome: string, seconds: number) => void;
  readonly consumer: (stream: string, consumer: string) => ConsumerMetrics;
};

/** Publishing takes 1 ms on one machine, and up to its deadline while the server restarts. */
const publishBucketsSeconds = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.5, 1, 5, 10];

/** Handlers call Kubernetes and PostgreSQL, and take from 1 ms up to their deadline. */
const handlerBucketsSeconds = [0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 5, 30, 120];

/** Creates the metrics in a registry. Further calls return the same ones. */
export function createNatsMetrics(metrics: Metrics): NatsMetrics {
  const connected = metrics.gauge('nats_connected', '1 while there is a connection to NATS.');
  const events = metrics.counter(
    'nats_connection_events_total',
    'Events of the connection, such as connected or lost.',
    ['event'],
  );
  const published = metrics.histogram(
    'nats_publish_seconds',
    'Time until a message is acknowledged or fails, including retries.',
    ['outcome'],
    publishBucketsSeconds,
  );
  const consumer = createConsumerMetrics(metrics);
  return {
    connected: (isConnected) => connected.set(isConnected ? 1 : 0),
    event: (event) => events.inc({ event }),
    published: (outcome, seconds) => published.observe({ outcome }, seconds),
    consumer,
  };
}

function createConsumerMetrics(metrics: Metrics): NatsMetrics['consumer'] {
  const names = ['stream', 'consumer'] as const;
  const messages = metrics.counter(
    'nats_messages_total',
    'Messages by verdict: ack, retry, drop, or lost (the server received no verdict).',
    [...names, 'verdict'] as const,
  );
  const handled = metrics.histogram(
    'nats_handler_seconds',
    'Duration of handlers.',
    names,
    handlerBucketsSeconds,
  );
  const inFlight = metrics.gauge('nats_in_flight', 'Handlers that are running.', names);
  const redeliveries = metrics.counter(
    'nats_redeliveries_total',
    'Messages that were delivered again.',
    names,
  );
  const pending = metrics.gauge('nats_pending', 'Messages that no process has fetched yet.', names);
  const unacknowledged = metrics.gauge(
    'nats_unacknowledged',
    'Messages that were delivered to any process, but are not acknowledged yet.',
    names,
  );
  const restarts = metrics.counter(
    'nats_consumer_restarts_total',
    'Restarts of the consumer, by reason.',
    [...names, 'reason'] as const,
  );
  return (stream, consumer) => {
    const labels = { stream, consumer };
    return {
      message: (verdict) => messages.inc({ ...labels, verdict }),
      handled: (seconds) => handled.observe(labels, seconds),
      inFlight: (count) => inFlight.set(labels, count),
      redelivery: () => redeliveries.inc(labels),
      backlog: (waiting, sent) => {
        pending.set(labels, waiting);
        unacknowledged.set(labels, sent);
      },
      restart: (reason) => restarts.inc({ ...labels, reason }),
    };
  };
}
