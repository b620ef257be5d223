/**
 * The messages of this process: those whose handler is running, and a limited number that wait for
 * one. The server doesn't deliver them elsewhere meanwhile, and each one ends with exactly one
 * acknowledgement.
 *
 * A stream is first in, first out. So the processes fetch its backlog ahead of their handlers, and
 * the namespaces take turns here (ADR 0091).
 */
import { addAbortListener } from 'node:events';
import {
  type BackoffPolicy,
  backoffDelayMs,
  formatDuration,
  getErrorMessage,
  systemRandom,
} from '@windlass/base';
import { isTransient } from '@windlass/errors';
import { type Log, runWithTraceparent, withSpan } from '@windlass/telemetry';
import { FairQueue } from '../fair-queue.ts';
import type { ReceivedMessage } from '../message.ts';
import type { ConsumerMetrics } from '../metrics.ts';
import { settleWithin } from '../waiting.ts';
import type { Acknowledger, Delivery } from './delivery.ts';

/**
 * Maximum number of unacknowledged messages, for all processes together. Messages that wait for a
 * handler or a retry count too. Further ones stay in the stream, and get no turn yet. If NATS has a
 * lower limit, that one applies.
 */
export const unacknowledgedMax = 10_000;

/** After its signal, a handler that respects it needs at most this long to return. */
const abortGraceMs = 1_000;

/** ack_wait is restarted three times per period, so two of these messages can be lost. */
const workingPerAckWait = 3;

/** Delay for messages that don't fit. Without it, they could return to this process immediately. */
const noCapacityDelayMs = 1_000;

export type Verdict =
  /** Done: removes the message. */
  | { readonly kind: 'ack' }
  /** Redelivers it, after a delay that grows. */
  | { readonly kind: 'retry'; readonly reason: string }
  /** It can't be decoded: logs, counts and removes it. */
  | { readonly kind: 'drop'; readonly reason: string };

export type HandlerContext = {
  /** Number of deliveries of this message, including this one: at least 1. */
  readonly delivery: number;
  /** Aborts at the handler's deadline, and when the process can't wait for it any longer. */
  readonly signal: AbortSignal;
};

export type HandlersOptions = {
  /** Maximum concurrent handlers in this process. */
  readonly concurrency: number;
  /**
   * After this time, a handler no longer counts for `concurrency`, so that another one can start.
   * At most twice as many run. Default: never.
   */
  readonly slowAfterMs?: number;
  /**
   * How long the server waits for an ack before it redelivers a message, for example after a crash.
   * At least 300. In-progress acks are sent three times per period.
   */
  readonly ackWaitMs: number;
  /** Delays between deliveries. They continue until the message is handled, replaced or too old. */
  readonly backoff: BackoffPolicy;
  readonly handlerDeadlineMs: number;
  /** The share in whose turn a message is handled; empty if it has none. Must not throw. */
  readonly getShare: (message: ReceivedMessage) => string;
  /**
   * If it throws, the error is logged and the message is retried. If several messages of one subject
   * are waiting, it is only called for the newest.
   */
  readonly handle: (message: ReceivedMessage, context: HandlerContext) => Promise<Verdict>;
};

/** A message whose handler is running. */
type Held = { readonly delivery: Delivery; readonly abort: AbortController; isOverdue: boolean };

type Waiting = { readonly share: string; delivery: Delivery };

export class Handlers {
  /** Number of messages that have arrived so far. */
  taken = 0;
  readonly #options: HandlersOptions;
  readonly #acknowledger: Acknowledger;
  readonly #log: Log;
  readonly #metrics: ConsumerMetrics;
  /** By subject. Invariant: `#turns` has the same items. */
  readonly #waiting = new Map<string, Waiting>();
  readonly #turns = new FairQueue<Waiting>();
  readonly #running = new Set<Held>();
  readonly #slow = new Set<Held>();
  readonly #working: NodeJS.Timeout;
  #isStopping = false;
  #onIdle: () => void = () => undefined;
  #onCapacity: () => void = () => undefined;

  constructor(
    options: HandlersOptions,
    deps: {
      readonly acknowledger: Acknowledger;
      readonly log: Log;
      readonly metrics: ConsumerMetrics;
    },
  ) {
    this.#options = options;
    this.#acknowledger = deps.acknowledger;
    this.#log = deps.log;
    this.#metrics = deps.metrics;
    this.#working = setInterval(
      () => this.#sendInProgress(),
      options.ackWaitMs / workingPerAckWait,
    );
  }

  /** How many more messages can be accepted. None if all handlers are overdue, and may never end. */
  get capacity(): number {
    return this.#isStopping || this.#isStuck ? 0 : unacknowledgedMax - this.#waiting.size;
  }

  get hasWaiting(): boolean {
    return this.#waiting.size > 0;
  }

  /** Returns false if the signal aborts first. */
  async waitForCapacity(signal: AbortSignal): Promise<boolean> {
    const listener = addAbortListener(signal, () => this.#onCapacity());
    while (!signal.aborted && this.capacity <= 0) {
      await new Promise<void>((resolve) => {
        this.#onCapacity = resolve;
      });
    }
    listener[Symbol.dispose]();
    return !signal.aborted;
  }

  /** Accepts a message, or returns it if there is no capacity. Never throws. */
  take(delivery: Delivery): void {
    this.taken += 1;
    if (this.capacity <= 0) {
      void this.#acknowledger.retry(delivery, this.#isStopping ? 0 : noCapacityDelayMs);
      return;
    }
    if (delivery.message.deliveries > 1) this.#metrics.redelivery();
    const { message } = delivery;
    const known = this.#waiting.get(message.subject);
    if (known !== undefined) {
      this.#coalesce(known, delivery);
      return;
    }
    const waiting = { share: this.#options.getShare(message), delivery };
    this.#waiting.set(message.subject, waiting);
    this.#turns.push(waiting);
    this.#startNext();
  }

  /**
   * Returns the messages that this process holds beyond the average of all processes, so that one
   * that is faster, or has started later, gets some of them. A small difference isn't worth that.
   */
  async returnSurplus(average: number): Promise<void> {
    const surplus = this.#waiting.size + this.#running.size - Math.ceil(average);
    if (surplus >= this.#options.concurrency) await this.#returnWaiting(surplus, 0);
  }

  /**
   * Returns the waiting messages, and lets running handlers finish until the deadline. Then aborts
   * them, and returns their messages.
   */
  async stop(deadlineMs: number): Promise<void> {
    this.#isStopping = true;
    await this.#returnWaiting(this.#waiting.size, 0);
    await settleWithin(this.#idle(), deadlineMs);
    for (const { abort } of this.#running) abort.abort(new Error('the process is stopping'));
    await settleWithin(this.#idle(), abortGraceMs);
    clearInterval(this.#working);
    const abandoned = [...this.#running];
    this.#running.clear();
    if (abandoned.length === 0) return;
    this.#log.warn('nats_handlers_abandoned', { messages: abandoned.length });
    for (const { delivery } of abandoned) {
      this.#metrics.message('lost');
      await this.#acknowledger.retry(delivery, 0);
    }
  }

  /** The newer message gets the place in the queue, and stays in the stream until it is handled. */
  #coalesce(waiting: Waiting, arrived: Delivery): void {
    const order = compareAge(waiting.delivery.message, arrived.message);
    const [older, newer] = order > 0 ? [arrived, waiting.delivery] : [waiting.delivery, arrived];
    waiting.delivery = newer;
    const isSameMessage = order === 0;
    if (isSameMessage) return;
    void this.#acknowledger.ack(older).then((isSent) => this.#count(isSent, 'ack'));
  }

  /** Returns up to `count` messages to the server: those whose turns come last. */
  async #returnWaiting(count: number, delayMs: number): Promise<void> {
    const kept = this.#turns.drain();
    const returned = kept.splice(Math.max(0, kept.length - count));
    for (const waiting of kept) this.#turns.push(waiting);
    for (const { delivery } of returned) this.#waiting.delete(delivery.message.subject);
    await Promise.all(returned.map(({ delivery }) => this.#acknowledger.retry(delivery, delayMs)));
  }

  #idle(): Promise<void> {
    if (this.#running.size === 0) return Promise.resolve();
    return new Promise((resolve) => {
      this.#onIdle = resolve;
    });
  }

  get #runningMax(): number {
    const { concurrency } = this.#options;
    return concurrency + Math.min(concurrency, this.#slow.size);
  }

  #markSlow(held: Held): void {
    this.#slow.add(held);
    this.#startNext();
    this.#onCapacity();
  }

  #startNext(): void {
    while (this.#running.size < this.#runningMax) {
      const delivery = this.#turns.shift()?.delivery;
      if (delivery === undefined) break;
      this.#waiting.delete(delivery.message.subject);
      const held = { delivery, abort: new AbortController(), isOverdue: false };
      this.#running.add(held);
      void this.#run(held);
    }
    this.#metrics.inFlight(this.#running.size);
  }

  async #run(held: Held): Promise<void> {
    const { slowAfterMs } = this.#options;
    const slow = slowAfterMs && setTimeout(() => this.#markSlow(held), slowAfterMs);
    try {
      const verdict = await this.#handle(held);
      await this.#settle(held, verdict);
    } catch (error) {
      // Only a bug in this adapter can throw here. The message is delivered again after ack_wait.
      this.#metrics.message('lost');
      this.#log.error('nats_settling_failed', { ...toLogFields(held.delivery), error });
    }
    clearTimeout(slow);
    this.#slow.delete(held);
    this.#running.delete(held);
    this.#startNext();
    if (this.#running.size === 0) this.#onIdle();
    this.#onCapacity();
  }

  async #handle(held: Held): Promise<Verdict> {
    const { delivery, abort } = held;
    const { message, defect } = delivery;
    if (defect !== null) return { kind: 'drop', reason: defect };
    const startedMs = performance.now();
    const deadline = setTimeout(() => this.#overdue(held), this.#options.handlerDeadlineMs);
    const context: HandlerContext = { delivery: message.deliveries, signal: abort.signal };
    try {
      return await runWithTraceparent(message.traceparent, () =>
        withSpan(
          `process ${message.stream}`,
          {
            'messaging.system': 'nats',
            'messaging.destination.name': message.subject,
            'messaging.message.id': message.id,
            'messaging.consumer.group.name': message.consumer,
          },
          () => this.#options.handle(message, context),
          'consumer',
        ),
      );
    } catch (error) {
      // A transient error is only a warning. Otherwise, an outage would fill the log with errors.
      const level = isTransient(error) ? 'warn' : 'error';
      this.#log[level]('nats_handler_failed', { ...toLogFields(delivery), error });
      return { kind: 'retry', reason: getErrorMessage(error) };
    } finally {
      clearTimeout(deadline);
      this.#metrics.handled((performance.now() - startedMs) / 1_000);
    }
  }

  get #isStuck(): boolean {
    for (const { isOverdue } of this.#running) if (!isOverdue) return false;
    return this.#running.size >= this.#runningMax;
  }

  /** Aborts the handler. It keeps its slot until it returns, so the limit always holds. */
  #overdue(held: Held): void {
    held.isOverdue = true;
    if (this.#isStuck) void this.#returnWaiting(this.#waiting.size, noCapacityDelayMs);
    const { handlerDeadlineMs } = this.#options;
    this.#log.error('nats_handler_overdue', {
      ...toLogFields(held.delivery),
      deadline_ms: handlerDeadlineMs,
    });
    held.abort.abort(new Error(`the handler timed out after ${formatDuration(handlerDeadlineMs)}`));
  }

  async #settle(held: Held, verdict: Verdict): Promise<void> {
    const { delivery } = held;
    if (!this.#running.has(held)) return;
    switch (verdict.kind) {
      case 'ack':
        this.#count(await this.#acknowledger.ack(delivery), 'ack');
        return;
      case 'retry': {
        const { deliveries } = delivery.message;
        const delayMs = backoffDelayMs(deliveries, this.#options.backoff, systemRandom);
        this.#log.debug('nats_message_retried', {
          ...toLogFields(delivery),
          reason: verdict.reason,
          delay_ms: delayMs,
        });
        this.#count(await this.#acknowledger.retry(delivery, delayMs), 'retry');
        return;
      }
      case 'drop':
        this.#log.error('nats_message_dropped', {
          ...toLogFields(delivery),
          reason: verdict.reason,
        });
        this.#count(await this.#acknowledger.terminate(delivery), 'drop');
        return;
      default:
        verdict satisfies never;
    }
  }

  #count(isSent: boolean, verdict: Verdict['kind']): void {
    this.#metrics.message(isSent ? verdict : 'lost');
  }

  #sendInProgress(): void {
    for (const { delivery } of this.#waiting.values()) this.#acknowledger.working(delivery);
    for (const { delivery, isOverdue } of this.#running) {
      if (!isOverdue) this.#acknowledger.working(delivery);
    }
  }
}

/** Negative if `a` is older. The time comes first, because a new stream restarts its sequence. */
function compareAge(a: ReceivedMessage, b: ReceivedMessage): number {
  return a.storedAtMs - b.storedAtMs || a.sequence - b.sequence;
}

/** Position of a message, for the logs. */
function toLogFields({ message }: Delivery): Readonly<Record<string, string | number>> {
  const { stream, consumer, sequence, subject, deliveries } = message;
  return { stream, consumer, sequence, subject, deliveries };
}
