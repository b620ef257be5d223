/**
 * Streams of changes: Watch (events of locks) and Observe (the leader of an election). Every node
 * serves them from its applied entries, in the order of the log.
 */
import { create } from '@bufbuild/protobuf';
import { toCallStatus } from '@windlass/grpc';
import type { LockEvent } from '@windlass/lock-machine';
import type { IndexedEvents } from '@windlass/lock-replica';
import { LockCode } from '@windlass/lock-wire';
import {
  type ObserveRequest,
  type ObserveResponse,
  ObserveResponseSchema,
  type WatchRequest,
  type WatchResponse,
  WatchResponseSchema,
} from '@windlass/proto/lock/v1';
import { LockFailure } from '../base/lock-failure.ts';
import type { LockCalls } from '../group/lock-calls.ts';
import type { ReplicaRunner } from '../replica/replica-runner.ts';
import type { EventHistory } from './event-history.ts';
import { toSafeInteger } from './lock-messages.ts';
import { Subscribers } from './subscribers.ts';
import { type MessageStream, UnreadMessages } from './unread-messages.ts';

/**
 * How often a watch gets a progress notification, and an observer its last response again. This is
 * how clients detect a dead node, because a proxy responds to keepalive pings itself.
 */
const heartbeatIntervalMs = 2_000;

/**
 * A disconnected node sees no changes, and its clients wouldn't notice. After this many checks in a
 * row without a leader, they are sent to another node. An election would be over by then.
 */
const leaderPollMs = 1_000;
const leaderlessPollsMax = 5;

/** A client that doesn't read is disconnected when this many bytes are waiting for it. */
const unreadBytesMax = 4 * 1024 * 1024;

/**
 * With more unread events than this, a watch gets the rest from the history when it reads again.
 * Otherwise, a broken network would fill the memory with the same events for all its watchers.
 */
const unreadEventsBytesMax = 256 * 1024;

/**
 * Size limit for the events in a response, which must fit into 4 MiB. The end of a session can free
 * 10,000 locks in one entry.
 */
const partBytesMax = 2 * 1024 * 1024;

/**
 * Size of the past events that are sent per turn, to all watches together. A node can store 100,000
 * of them, and must also serve other clients.
 */
const pastBytesPerTurn = 64 * 1024;

/** The part of a gRPC stream that is used here. */
type ChangeStream<Request> = { readonly request: Request } & MessageStream;

export class Watches {
  readonly #calls: LockCalls;
  readonly #history: EventHistory;
  readonly #catchUps = new CatchUps();
  /** Null until the first stream, because a node has no runner before it is a member. */
  #subscribers: Subscribers | null = null;

  constructor(calls: LockCalls, history: EventHistory) {
    this.#calls = calls;
    this.#history = history;
  }

  /** @param showsSessions as for toLockMessage in lock-messages.ts */
  watch(stream: ChangeStream<WatchRequest>, showsSessions = false): void {
    const { afterIndex, prefix } = stream.request;
    const unread = new UnreadMessages<Response>(stream, unreadBytesMax);
    const write = createWriter(unread);
    const runner = this.#calls.runner();
    let index = toSafeInteger('after_index', afterIndex);
    const appliedIndex = runner.replica.machine.appliedIndex;
    const send = (events: IndexedEvents, isPast: boolean) => {
      index = Math.max(index, events.index);
      const matching = events.events.filter(({ key }) => key.startsWith(prefix));
      const shown = showsSessions ? matching : matching.map((each) => ({ ...each, sessionId: 0 }));
      if (shown.length > 0) write(splitIntoResponses(events.index, shown), isPast);
    };
    if (index === 0) index = appliedIndex;
    let isClosed = false;
    /** True while past events are being sent. New events are then added to these. */
    let isBehind = true;
    const catchUp = () => {
      if (isClosed) return;
      const { events, gap } = this.#history.after(index, pastBytesPerTurn);
      if (gap) {
        index = this.#history.completeAfter;
        write([toWatchResponse(index, [], true)]);
      }
      for (const each of events) send(each, true);
      isBehind = index < this.#history.newestIndex;
      if (isBehind) unread.whenRead(catchUpInTurn);
    };
    const catchUpInTurn = () => this.#catchUps.add(catchUp);
    catchUpInTurn();
    this.#subscribers ??= new Subscribers(runner);
    const unsubscribe = this.#subscribers.add(prefix, {
      onEvents: (each) => {
        if (isBehind || each.index <= index) return;
        // The entries in between had no events for this watch, so their loss would be no gap.
        index = each.index - 1;
        isBehind = unread.bytes > unreadEventsBytesMax;
        if (isBehind) unread.whenRead(catchUpInTurn);
        else send(each, false);
      },
      // A snapshot replaces the state without events, so report a gap.
      onNotice: (kind) => {
        if (kind !== 'state-received') return;
        index = Math.max(index, runner.replica.machine.appliedIndex);
        write([toWatchResponse(index, [], true)]);
      },
    });
    closeWithoutLeader(runner, stream);
    const alive = setInterval(() => {
      if (!isBehind) index = Math.max(index, runner.replica.machine.appliedIndex);
      write([toWatchResponse(index, [], false)]);
    }, heartbeatIntervalMs);
    onClose(stream, () => {
      isClosed = true;
      unsubscribe();
      clearInterval(alive);
    });
  }

  /**
   * @param caughtUp resolves when this node has the current state, because it can lag behind
   * @param showsSessions as for watch()
   */
  async observe(
    stream: ChangeStream<ObserveRequest>,
    caughtUp: () => Promise<void>,
    showsSessions = false,
  ): Promise<void> {
    const { election } = stream.request;
    const write = createWriter(new UnreadMessages(stream, unreadBytesMax));
    const runner = this.#calls.runner();
    let term = -1;
    let value: Uint8Array = noBytes;
    let isCurrent = false;
    let isClosed = false;
    const notify = (isHeartbeat = false) => {
      // While this node is disconnected, its last known holder may no longer be the leader.
      if (!isCurrent || runner.replica.raft.leader === 0) return;
      const holder = runner.replica.machine.get(election)?.holders[0];
      const now = holder?.token ?? 0;
      const shown = holder?.metadata ?? noBytes;
      if (!isHeartbeat && now === term && Buffer.compare(shown, value) === 0) return;
      term = now;
      value = shown;
      const sessionId = BigInt(showsSessions ? (holder?.sessionId ?? 0) : 0);
      write([create(ObserveResponseSchema, { term: BigInt(now), sessionId, value })]);
    };
    this.#subscribers ??= new Subscribers(runner);
    const unsubscribe = this.#subscribers.add(election, {
      onEvents: ({ events }) => {
        if (events.some(({ key }) => key === election)) notify();
      },
      onNotice: () => notify(),
    });
    closeWithoutLeader(runner, stream);
    const alive = setInterval(() => notify(true), heartbeatIntervalMs);
    onClose(stream, () => {
      isClosed = true;
      unsubscribe();
      clearInterval(alive);
    });
    await caughtUp();
    isCurrent = true;
    if (!isClosed) notify();
  }
}

/** Lets one watch catch up per turn of the event loop. After a failover, there can be hundreds. */
class CatchUps {
  readonly #waiting: (() => void)[] = [];

  add(catchUp: () => void): void {
    if (this.#waiting.push(catchUp) === 1) setImmediate(this.#next);
  }

  readonly #next = (): void => {
    const catchUp = this.#waiting.shift();
    if (this.#waiting.length > 0) setImmediate(this.#next);
    catchUp?.();
  };
}

const noBytes = new Uint8Array(0);

function closeWithoutLeader({ replica }: ReplicaRunner, stream: ChangeStream<unknown>): void {
  let polls = 0;
  const polling = setInterval(() => {
    polls = replica.raft.leader === 0 ? polls + 1 : 0;
    if (polls < leaderlessPollsMax) return;
    const message = "this node doesn't know the leader; use another node";
    stream.emit('error', toCallStatus(new LockFailure(LockCode.Unavailable, message)));
  }, leaderPollMs);
  onClose(stream, () => clearInterval(polling));
}

/**
 * Splits events into responses. Only the last one has the new index. If the stream breaks before
 * that, the client gets all of them again.
 */
function splitIntoResponses(
  index: number,
  events: IndexedEvents['events'],
): readonly WatchResponse[] {
  const responses: WatchResponse[] = [];
  let first = 0;
  let bytes = 0;
  for (const [position, event] of events.entries()) {
    bytes += eventBytes(event);
    if (bytes <= partBytesMax || position === first) continue;
    responses.push(toWatchResponse(index - 1, events.slice(first, position), false));
    first = position;
    bytes = eventBytes(event);
  }
  responses.push(toWatchResponse(index, first === 0 ? events : events.slice(first), false));
  return responses;
}

function toWatchResponse(
  index: number,
  events: IndexedEvents['events'],
  gap: boolean,
): WatchResponse {
  return create(WatchResponseSchema, {
    index: BigInt(index),
    gap,
    events: events.map(({ key, kind, metadata, sessionId, token }) => ({
      key,
      kind,
      metadata,
      sessionId: BigInt(sessionId),
      token: BigInt(token),
    })),
  });
}

type Response = ObserveResponse | WatchResponse;

/** @param isPast the node stores these events anyway, so they don't count as unread */
type Write = (responses: readonly Response[], isPast?: boolean) => void;

function createWriter(unread: UnreadMessages<Response>): Write {
  return (responses, isPast = false) => {
    unread.disconnectIfFull();
    for (const response of responses) unread.write(response, isPast ? 0 : estimateBytes(response));
  };
}

/** Maximum size of the numbers in a response or event. */
const numbersBytes = 64;

/** Estimated size in a message. Never too low. */
function estimateBytes(response: Response): number {
  if ('value' in response) return numbersBytes + response.value.length;
  return response.events.reduce((bytes, event) => bytes + eventBytes(event), numbersBytes);
}

function eventBytes({ key, metadata }: Pick<LockEvent, 'key' | 'metadata'>): number {
  return numbersBytes + 3 * key.length + metadata.length;
}

function onClose(stream: ChangeStream<unknown>, cleanup: () => void): void {
  stream.once('cancelled', cleanup);
  stream.once('error', cleanup);
  stream.once('close', cleanup);
}
