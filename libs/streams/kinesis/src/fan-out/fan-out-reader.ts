/**
 * Reads a shard with SubscribeToShard (enhanced fan-out).
 *
 *   next ─▶ consumer's ARN ─▶ wait for pacing ─▶ subscribe ─▶ event ─▶ records
 *     ▲                            ▲                           │
 *     │                            └── closed, failed, stale ◀─┤ continues after the last event
 *     └── throttled, failed, aborted ◀─────────────────────────┘
 *
 * A subscription ends after 5 minutes. Each event is returned completely or not at all, and the
 * next subscription starts after it. So no record is lost or returned twice.
 *
 * Read next: subscription.ts (one subscription), subscribe-pacing.ts (when the next one may start).
 */
import { systemClock, systemRandom } from '@windlass/base';
import { callOnce } from '../calls/call.ts';
import type { KinesisFailure } from '../calls/failure.ts';
import { systemTiming } from '../calls/timing.ts';
import type { KinesisConnection } from '../connection.ts';
import type { StreamDirectory } from '../directory/types.ts';
import { checkMissingShard } from '../reader/missing-shard.ts';
import { ReadGuard } from '../reader/read-guard.ts';
import {
  endRead,
  isIdle,
  isIncomplete,
  isLastPage,
  notEnded,
  type Page,
  type ShardEnd,
} from '../reader/responses.ts';
import { positionAfterRejection, positionAfterRequest } from '../reader/shard-cursor.ts';
import type {
  ChildShard,
  OpenShard,
  Position,
  ShardRead,
  ShardReader,
  ShardSource,
} from '../reader/types.ts';
import { checkAccess } from './check-access.ts';
import { ClosedShards } from './closed-shards.ts';
import { ConsumerRegistration, type FanOutConsumer } from './registration.ts';
import {
  defaultSubscribePacing,
  SubscribePacing,
  type SubscribePacingSettings,
} from './subscribe-pacing.ts';
import { type Subscription, subscribe } from './subscription.ts';

export type FanOutOptions = {
  readonly consumer: FanOutConsumer;
  /** Abort it when no reader of the source is used any more. */
  readonly signal: AbortSignal;
  readonly pacing?: Partial<SubscribePacingSettings>;
  /** A subscription counts as dead after this time without an event. Default: 35 s. */
  readonly eventTimeoutMs?: number;
};

/**
 * Half of what a shard can send per second. Events can be larger. But an idle shard needs seconds
 * for its first event, and callers that share memory between shards would waste a larger
 * reservation.
 */
const firstReadBytes = 1024 * 1024;

/** Events arrive every few seconds, even without records. The KCL waits for the same time. */
const defaultEventTimeoutMs = 35_000;

type Source = {
  readonly connection: KinesisConnection;
  readonly directory: StreamDirectory;
  readonly pacing: SubscribePacingSettings;
  readonly registration: ConsumerRegistration;
  readonly closedShards: ClosedShards;
  readonly eventTimeoutMs: number;
};

/** The directory provides the stream's ARN, and shows whether a shard is closed or deleted. */
export function fanOutSource(
  connection: KinesisConnection,
  directory: StreamDirectory,
  options: FanOutOptions,
): ShardSource & { readonly checkAccess: () => Promise<KinesisFailure | null> } {
  const { consumer, pacing = {}, signal } = options;
  const registrationDeps = { client: connection.client, directory, consumer, signal };
  const source: Source = {
    connection,
    directory,
    pacing: { ...defaultSubscribePacing, ...pacing },
    registration: new ConsumerRegistration(registrationDeps),
    closedShards: new ClosedShards(directory, signal),
    eventTimeoutMs: options.eventTimeoutMs ?? defaultEventTimeoutMs,
  };
  return {
    firstReadBytes,
    open: (shard) => new FanOutReader(source, shard),
    checkAccess: () => checkAccess(source.registration, registrationDeps),
  };
}

/** Longer than the deadline of the registration. */
const registrationWaitMs = 60_000;
/** After this many empty events (15 s with Kinesis), the list of shards is checked. */
const idleEventsUntilCheck = 3;
/** A closed shard is finished after this many empty events of a new subscription. */
const idleEventsUntilEnd = 2;

type OpenSubscription = {
  readonly stream: Subscription;
  /** The clock of Kinesis before the call. All events are newer, however long they waited here. */
  readonly requestedAtMs: number | null;
  hasEvents: boolean;
};

class FanOutReader implements ShardReader {
  readonly shardId: string;
  readonly #source: Source;
  readonly #pacing: SubscribePacing;
  readonly #guard: ReadGuard;
  #position: Position;
  #subscription: OpenSubscription | null = null;
  /** Its abort closes the subscription, even between two reads. */
  #watched: AbortSignal | null = null;
  readonly #close = () => this.#unsubscribe();
  #end: ShardEnd | null = null;
  /** Set when the list shows that the shard is closed. After that, a new subscription starts. */
  #closed: { readonly childShards: readonly ChildShard[] } | null = null;
  #idleEvents = 0;

  constructor(source: Source, { from, shardId }: OpenShard) {
    const nowMs = systemClock.monotonicMs();
    this.shardId = shardId;
    this.#guard = new ReadGuard(shardId);
    this.#source = source;
    this.#pacing = new SubscribePacing(source.pacing, systemRandom, nowMs);
    this.#position = from;
  }

  next(signal: AbortSignal): Promise<ShardRead> {
    return this.#guard.run(() => {
      this.#watch(signal);
      return this.#read(signal);
    });
  }

  close(): void {
    this.#guard.close();
    this.#unsubscribe();
    this.#watch(null);
  }

  async #read(signal: AbortSignal): Promise<ShardRead> {
    for (;;) {
      if (this.#end !== null) return endRead(this.#end);
      const result = await this.#step(signal);
      if (result === null) continue;
      if (result.kind !== 'records') this.#unsubscribe();
      return result;
    }
  }

  /** Returns the result for the caller, or null to continue. */
  async #step(signal: AbortSignal): Promise<ShardRead | null> {
    if (signal.aborted) return { kind: 'aborted' };
    const subscription = this.#subscription;
    if (subscription === null) return this.#subscribe(signal);
    const read = await subscription.stream.next(this.#source.eventTimeoutMs, signal);
    if (read.ok && read.value.kind === 'event') {
      subscription.hasEvents = true;
      return this.#onEvent(read.value.event, subscription, signal);
    }
    this.#unsubscribe();
    const { hasEvents } = subscription;
    if (!read.ok) return this.#onBroken(read.error, hasEvents, signal);
    return hasEvents ? null : this.#onFailure(withoutEvents, null, signal);
  }

  async #subscribe(signal: AbortSignal): Promise<ShardRead | null> {
    const { connection, registration } = this.#source;
    await this.#pause(signal);
    const registered = await callOnce(() => registration.arn(), registrationWaitMs, signal);
    const arn = registered.ok ? registered.value : registered;
    if (!arn.ok) return this.#onFailure(arn.error, null, signal);
    const serviceMs = connection.serviceMs();
    this.#pacing.onCall(systemClock.monotonicMs());
    const { shardId } = this;
    const from = this.#position;
    // Even without a response, records from this time on must be read.
    this.#position = positionAfterRequest(from, serviceMs ?? systemClock.nowMs());
    const subscription = { consumerArn: arn.value, shardId, from };
    const opened = await subscribe(connection.client, subscription, signal);
    if (!opened.ok) {
      if (opened.error.kind === 'invalid') this.#position = positionAfterRejection(this.#position);
      return this.#onFailure(opened.error, arn.value, signal);
    }
    this.#pacing.onSubscribed(systemClock.monotonicMs());
    this.#idleEvents = 0;
    this.#subscription = { stream: opened.value, requestedAtMs: serviceMs, hasEvents: false };
    // Aborted during the call, so close it here.
    if (signal.aborted || this.#guard.isClosed) this.#unsubscribe();
    return null;
  }

  async #onEvent(
    event: Page,
    { requestedAtMs }: OpenSubscription,
    signal: AbortSignal,
  ): Promise<ShardRead> {
    if (isIncomplete(event)) return this.#onIncomplete(event, signal);
    const { childShards, millisBehindLatest, next: continuation, records } = event;
    const lastSequenceNumber = records.at(-1)?.sequenceNumber ?? null;
    // Prefer the number of a returned record. The number from Kinesis also skips empty parts.
    const sequenceNumber = lastSequenceNumber ?? continuation;
    if (sequenceNumber !== null) this.#position = { kind: 'after-sequence', sequenceNumber };
    this.#pacing.onEvent();
    if (isLastPage(event)) this.#finish({ childShards, isExpired: false });
    else this.#countIdleEvents(event);
    return {
      kind: 'records',
      records,
      millisBehindLatest,
      readUntilMs: millisBehindLatest === 0 ? requestedAtMs : null,
      isEnd: this.#end !== null,
      ...(this.#end ?? notEnded),
    };
  }

  /**
   * ChildShards is optional, so this may be the end. It is if the shard was listed as closed before
   * this subscription, and has no more records. Otherwise, a new subscription starts.
   */
  async #onIncomplete(event: Page, signal: AbortSignal): Promise<ShardRead> {
    if (this.#closed !== null && isIdle(event)) {
      const end = { ...this.#closed, isExpired: false };
      this.#finish(end);
      return endRead(end);
    }
    this.#checkIfClosed();
    return this.#onFailure(incompleteEvent, null, signal);
  }

  /**
   * Kinesis reports the end of a shard, but the stand-in doesn't. So if a shard stays idle, the
   * list of shards is checked. Waiting events can be from before the shard was closed. So only
   * events of a later subscription count.
   */
  #countIdleEvents(event: Page): void {
    this.#idleEvents = isIdle(event) ? this.#idleEvents + 1 : 0;
    if (this.#closed !== null) {
      if (this.#idleEvents >= idleEventsUntilEnd)
        this.#finish({ ...this.#closed, isExpired: false });
      return;
    }
    if (this.#idleEvents >= idleEventsUntilCheck) this.#checkIfClosed();
  }

  #checkIfClosed(): void {
    const childShards = this.#source.closedShards.childrenIfClosed(this.shardId);
    if (childShards === null) return;
    this.#closed = { childShards };
    this.#unsubscribe();
  }

  #finish(end: ShardEnd): void {
    this.#end = end;
    this.#unsubscribe();
    this.#watch(null);
  }

  /** @param hadEvents false: it broke before the first event, which counts like a rejection */
  async #onBroken(
    failure: KinesisFailure,
    hadEvents: boolean,
    signal: AbortSignal,
  ): Promise<ShardRead | null> {
    if (failure.kind === 'conflict') {
      this.#pacing.onTakenOver(systemClock.monotonicMs());
      return { kind: 'failed', failure };
    }
    if (failure.kind === 'unavailable' && hadEvents) return null;
    return this.#onFailure(failure, null, signal);
  }

  /** @param consumerArn the ARN in the request, if there was one */
  async #onFailure(
    failure: KinesisFailure,
    consumerArn: string | null,
    signal: AbortSignal,
  ): Promise<ShardRead> {
    if (failure.kind === 'aborted') return { kind: 'aborted' };
    if (failure.kind === 'not-found') return this.#onMissing(failure, consumerArn, signal);
    if (failure.kind === 'conflict') this.#pacing.onRejected();
    else this.#pacing.onFailure(systemClock.monotonicMs());
    if (failure.kind !== 'throttled') return { kind: 'failed', failure };
    const rejections = this.#pacing.failuresInRow;
    return { kind: 'throttled', refusals: rejections, message: failure.message };
  }

  /** The shard, stream or consumer was not found. Only a missing shard counts as its end. */
  async #onMissing(
    failure: KinesisFailure,
    consumerArn: string | null,
    signal: AbortSignal,
  ): Promise<ShardRead> {
    const { directory, registration } = this.#source;
    const missing = await checkMissingShard(directory, this.shardId, failure, signal);
    if (missing.kind === 'aborted') return missing;
    if (missing.kind === 'failed') {
      if (consumerArn !== null) registration.forget(consumerArn);
      this.#pacing.onFailure(systemClock.monotonicMs());
      return missing;
    }
    this.#pacing.onEvent();
    this.#finish(missing);
    return endRead(missing);
  }

  async #pause(signal: AbortSignal): Promise<void> {
    for (;;) {
      const waitMs = this.#pacing.waitMs(systemClock.monotonicMs());
      if (waitMs <= 0 || signal.aborted) return;
      await systemTiming.sleep(waitMs, signal);
    }
  }

  #unsubscribe(): void {
    this.#subscription?.stream.close();
    this.#subscription = null;
  }

  #watch(signal: AbortSignal | null): void {
    if (this.#watched === signal) return;
    this.#watched?.removeEventListener('abort', this.#close);
    this.#watched = signal;
    signal?.addEventListener('abort', this.#close, { once: true });
  }
}

const withoutEvents: KinesisFailure = {
  kind: 'unavailable',
  message: 'Kinesis closed the subscription before its first event',
};

const incompleteEvent: KinesisFailure = {
  kind: 'unavailable',
  message: 'Kinesis sent an event with neither a continuation sequence number nor child shards',
};
