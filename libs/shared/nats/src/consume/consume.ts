/**
 * Consumes a stream through a durable pull consumer, until the process stops.
 *
 *   create or update the consumer ──▶ pull and handle (pull.ts, handlers.ts)
 *             ▲                                    │ any failure
 *             └──────────── back-off ◀─────────────┘
 *
 * Messages are delivered at least once. A handler may get a message again, and if this process was
 * cut off, another one may handle it at the same time. The result must be the same.
 */
import {
  assert,
  type BackoffPolicy,
  backoffDelayMs,
  fail,
  ok,
  pause,
  type Result,
  systemRandom,
} from '@windlass/base';
import {
  AckPolicy,
  type ConsumerConfig,
  type ConsumerInfo,
  DeliverPolicy,
  nanos,
  ReplayPolicy,
} from 'nats';
import { type ApiFailure, toApiFailure } from '../api-failure.ts';
import type { Bus } from '../connection/bus.ts';
import type { NatsClients } from '../connection/dial.ts';
import type { ConsumerMetrics } from '../metrics.ts';
import { settleWithin } from '../waiting.ts';
import { Acknowledger } from './delivery.ts';
import { Handlers, type HandlersOptions, unacknowledgedMax } from './handlers.ts';
import { pull } from './pull.ts';

/** Kubernetes and PostgreSQL respond or fail within seconds. A handler that takes longer hangs. */
const handlerDeadlineMsDefault = 120_000;

/** With a lower value, the in-progress acks would be too late on a busy machine. */
const ackWaitMsMin = 300;

/** Short at first, because the server usually just restarts. At most 2 s, as for reconnecting. */
const restartBackoff: BackoffPolicy = { initialMs: 100, maxMs: 2_000 };

/** After pulling for this long, a consumer counts as recovered, and a new failure is logged. */
const stableSessionMs = 10_000;

/** The backlog is only for graphs, and every process requests it. */
const backlogIntervalMs = 15_000;

/** How often a process with waiting messages checks whether the others have fewer. */
const balanceIntervalMs = 1_000;

/** A pod has 30 s between SIGTERM and SIGKILL, and must stop other components too. */
const stopDeadlineMsDefault = 10_000;

/** The loop stops immediately, unless it is waiting for JetStream's API. */
const loopStopDeadlineMs = 2_000;

/** The last acknowledgements need one round trip to the server. */
const flushDeadlineMs = 2_000;

export type ConsumeOptions = Omit<HandlersOptions, 'handlerDeadlineMs'> & {
  readonly stream: string;
  /** Durable name. Processes with the same name share the messages. */
  readonly consumer: string;
  /** After this time, the handler's signal aborts. Default: 2 minutes. */
  readonly handlerDeadlineMs?: number;
};

export type Consumption = {
  /**
   * Stops pulling, and returns the messages that no handler has started. Waits for the running
   * handlers until the deadline (default: 10 s). Then aborts them, and returns their messages.
   */
  readonly stop: (deadlineMs?: number) => Promise<void>;
};

/** Starts to consume as soon as the server, stream and consumer are available. */
export function consume(bus: Bus, options: ConsumeOptions): Consumption {
  const { link, metrics: busMetrics } = bus.internal;
  const { stream, consumer } = options;
  assert(options.concurrency >= 1, `${consumer} would do nothing`);
  assert(options.ackWaitMs >= ackWaitMsMin, `${consumer} has an ackWaitMs below ${ackWaitMsMin}`);
  const log = bus.internal.log.child({ stream, consumer });
  const metrics = busMetrics.consumer(stream, consumer);
  const stopping = new AbortController();
  const handlers = new Handlers(
    { ...options, handlerDeadlineMs: options.handlerDeadlineMs ?? handlerDeadlineMsDefault },
    {
      acknowledger: new Acknowledger(link, options.ackWaitMs, stopping.signal),
      log,
      metrics,
    },
  );
  const backlog = setInterval(() => void readBacklog(bus, options, metrics), backlogIntervalMs);
  const balancing = setInterval(() => void balance(bus, options, handlers), balanceIntervalMs);
  const loop = pullForever({ bus, options, handlers, log, metrics, stopping: stopping.signal });
  let stopped: Promise<void> | null = null;
  const stop = async (deadlineMs: number) => {
    clearInterval(backlog);
    clearInterval(balancing);
    stopping.abort();
    await handlers.stop(deadlineMs);
    // The loop may still wait for a response about its consumer. It stops when that arrives.
    await settleWithin(loop, loopStopDeadlineMs);
    await link.flush(flushDeadlineMs);
  };
  return {
    stop: (deadlineMs = stopDeadlineMsDefault) => {
      stopped ??= stop(deadlineMs);
      return stopped;
    },
  };
}

type LoopContext = {
  readonly bus: Bus;
  readonly options: ConsumeOptions;
  readonly handlers: Handlers;
  readonly log: Bus['internal']['log'];
  readonly metrics: ConsumerMetrics;
  readonly stopping: AbortSignal;
};

async function pullForever(context: LoopContext): Promise<void> {
  const { bus, handlers, log, metrics } = context;
  const { link, streams } = bus.internal;
  const signal = AbortSignal.any([context.stopping, link.closed]);
  const { stream, consumer } = context.options;
  let failures = 0;
  let logged = '';
  const failed = (reason: string, detail: string) => {
    failures += 1;
    metrics.restart(reason);
    // A repeated problem is only logged once.
    if (logged === `${reason} ${detail}`) return;
    logged = `${reason} ${detail}`;
    log.warn('nats_consumer_interrupted', { reason, detail });
  };
  while (!signal.aborted) {
    const clients = await link.whenConnected(backlogIntervalMs, signal);
    if (clients === null) continue;
    const ensured = await ensureConsumer(clients, context.options, unacknowledgedMax);
    if (ensured.ok) {
      const startedMs = performance.now();
      const takenBefore = handlers.taken;
      link.faults.clear(consumer);
      log.info('nats_consumer_started', { max_ack_pending: ensured.value.config.max_ack_pending });
      const failure = await pull(clients, ensured.value, handlers, signal).catch(toApiFailure);
      if (signal.aborted) return;
      if (handlers.taken > takenBefore || performance.now() - startedMs > stableSessionMs) {
        failures = 0;
        logged = '';
      }
      failed(failure?.kind ?? 'connection_lost', failure?.message ?? '');
    } else {
      const { kind, message } = ensured.error;
      failed(kind, message);
      link.faults.report(consumer, `can't consume stream ${stream}: ${message}`);
      if (kind === 'stream-not-found') await streams.restore();
    }
    await pause(backoffDelayMs(failures, restartBackoff, systemRandom), signal);
  }
}

/** Creates or updates the consumer, within the limits of the server, the account and the stream. */
async function ensureConsumer(
  clients: NatsClients,
  options: ConsumeOptions,
  ackPendingMax: number,
): Promise<Result<ConsumerInfo, ApiFailure>> {
  const { consumers } = clients.manager;
  const { stream, consumer } = options;
  const config: ConsumerConfig = {
    durable_name: consumer,
    deliver_policy: DeliverPolicy.All,
    replay_policy: ReplayPolicy.Instant,
    ack_policy: AckPolicy.Explicit,
    ack_wait: nanos(options.ackWaitMs),
    max_deliver: -1,
    max_ack_pending: ackPendingMax,
  };
  try {
    // If an identical consumer exists, this isn't an error. Any number of processes can do this.
    const info = await consumers.add(stream, config).catch((error: unknown) => {
      if (toApiFailure(error).kind !== 'consumer-exists') throw error;
      return consumers.update(stream, consumer, config);
    });
    return ok(info);
  } catch (error) {
    const failure = toApiFailure(error);
    // Only this message has the server's limit. No request returns it.
    const limit = Number(
      /max ack pending exceeds system limit of (\d+)/.exec(failure.message)?.[1],
    );
    return limit < ackPendingMax ? ensureConsumer(clients, options, limit) : fail(failure);
  }
}

async function balance(bus: Bus, options: ConsumeOptions, handlers: Handlers): Promise<void> {
  if (!handlers.hasWaiting) return;
  const info = await readInfo(bus, options);
  if (info === null) return;
  // Each process keeps one request for messages open.
  const processes = info.num_waiting;
  if (processes > 1) await handlers.returnSurplus(info.num_ack_pending / processes);
}

async function readBacklog(
  bus: Bus,
  options: ConsumeOptions,
  metrics: ConsumerMetrics,
): Promise<void> {
  const info = await readInfo(bus, options);
  if (info !== null) metrics.backlog(info.num_pending, info.num_ack_pending);
}

/** Null if NATS is unavailable. */
async function readInfo(
  bus: Bus,
  { stream, consumer }: ConsumeOptions,
): Promise<ConsumerInfo | null> {
  const { link, log } = bus.internal;
  if (link.clients === null) return null;
  try {
    return await link.clients.manager.consumers.info(stream, consumer);
  } catch (error) {
    // The loop detects and reports the problem itself.
    log.debug('nats_backlog_unknown', { stream, consumer, error });
    return null;
  }
}
