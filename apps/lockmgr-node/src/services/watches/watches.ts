/**
 * Streams of changes: Watch (events of locks) and Observe (the leader of an election). Every node
 * serves them from its applied entries, in the order of the log.
 *
 * An entry only wakes the streams that it concerns (subscribers.ts). Each stream then builds one
 * response at a time (event-cursor.ts, leader-cursor.ts), when its turn comes (time-slices.ts).
 */
import { toCallStatus } from '@windlass/grpc';
import { LockCode, operationBounds, utf8Bytes } from '@windlass/lock-wire';
import type { ObserveRequest, WatchRequest } from '@windlass/proto/lock/v1';
import { invalidArgument, LockFailure } from '../../base/lock-failure.ts';
import type { LockCalls } from '../../group/lock-calls.ts';
import type { ReplicaRunner } from '../../replica/replica-runner.ts';
import { toSafeInteger } from '../lock-messages.ts';
import type { MessageStream } from '../unread-messages.ts';
import type { Cursor } from './cursor.ts';
import { EventCursor } from './event-cursor.ts';
import type { EventHistory } from './event-history.ts';
import { LeaderCursor } from './leader-cursor.ts';
import { Subscribers } from './subscribers.ts';
import type { TimeSlices } from './time-slices.ts';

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

/** The part of a gRPC stream that is used here. */
type ChangeStream<Request> = { readonly request: Request } & MessageStream;

/** Who has opened a stream. */
export type Watcher = {
  /** The tenant or the address. All streams of one client share one part of the node's time. */
  readonly client: string;
  /** As for toLockMessage in lock-messages.ts. */
  readonly showsSessions: boolean;
};

type Subscriber = {
  readonly cursor: Cursor<unknown>;
  /** Sends whatever is due. Call it after each change of the cursor. */
  readonly wake: () => void;
};

export class Watches {
  readonly #calls: LockCalls;
  readonly #history: EventHistory;
  readonly #slices: TimeSlices;
  /** Null until the first stream, because a node has no runner before it is a member. */
  #subscribers: Subscribers<Subscriber> | null = null;

  /** @param history must follow the runner before the first stream opens */
  constructor(calls: LockCalls, history: EventHistory, slices: TimeSlices) {
    this.#calls = calls;
    this.#history = history;
    this.#slices = slices;
  }

  /** @param currentIndex the leader's index at the time of the call. This node has applied it. */
  watch(
    stream: ChangeStream<WatchRequest>,
    currentIndex: number,
    { client, showsSessions }: Watcher,
  ): void {
    const { afterIndex, prefix } = stream.request;
    checkPrefix(prefix);
    const { replica } = this.#calls.runner();
    const cursor = new EventCursor(
      { history: this.#history, replica, prefix, showsSessions },
      toSafeInteger('after_index', afterIndex),
      currentIndex,
    );
    const wake = this.#createSender(stream, cursor, client);
    this.#subscribe(stream, prefix, { cursor, wake });
    wake();
  }

  /** @param caughtUp resolves when this node has the current state, because it can lag behind */
  async observe(
    stream: ChangeStream<ObserveRequest>,
    caughtUp: () => Promise<unknown>,
    { client, showsSessions }: Watcher,
  ): Promise<void> {
    const { election } = stream.request;
    const { replica } = this.#calls.runner();
    const cursor = new LeaderCursor({ replica, election, showsSessions });
    const wake = this.#createSender(stream, cursor, client);
    this.#subscribe(stream, election, { cursor, wake });
    await caughtUp();
    cursor.onCaughtUp();
    wake();
  }

  /** Returns the subscriber's `wake`. At most one response is on its way to the client. */
  #createSender(stream: MessageStream, cursor: Cursor<unknown>, client: string): () => void {
    let isClosed = false;
    /** True while the stream waits for its turn, or for the client to take a response. */
    let isBusy = false;
    const wake = () => {
      if (isBusy || isClosed || !cursor.isDue) return;
      isBusy = true;
      this.#slices.run(client, send);
    };
    const send = () => {
      const response = cursor.isDue && !isClosed ? cursor.next() : null;
      if (response === null) onSent();
      else stream.write(response, onSent);
    };
    const onSent = () => {
      isBusy = false;
      wake();
    };
    onClose(stream, () => {
      isClosed = true;
    });
    return wake;
  }

  #subscribe(stream: MessageStream, prefix: string, subscriber: Subscriber): void {
    const runner = this.#calls.runner();
    this.#subscribers ??= followRunner(runner);
    const unsubscribe = this.#subscribers.add(prefix, subscriber);
    const leaderChecks = closeWithoutLeader(runner, stream);
    const heartbeats = setInterval(() => {
      subscriber.cursor.onHeartbeat();
      subscriber.wake();
    }, heartbeatIntervalMs);
    onClose(stream, () => {
      unsubscribe();
      clearInterval(leaderChecks);
      clearInterval(heartbeats);
    });
  }
}

/** A longer prefix could match no key, and would only take memory. */
function checkPrefix(prefix: string): void {
  const bytes = utf8Bytes(prefix);
  const { keyBytesMax } = operationBounds;
  if (bytes <= keyBytesMax) return;
  throw invalidArgument(`prefix: must have at most ${keyBytesMax} bytes, not ${bytes}`);
}

function followRunner(runner: ReplicaRunner): Subscribers<Subscriber> {
  const subscribers = new Subscribers<Subscriber>();
  runner.onEvents(({ events, index }) => {
    for (const { cursor, wake } of subscribers.matching(events.map(({ key }) => key))) {
      cursor.onEntry(index);
      wake();
    }
  });
  runner.onNotice(({ kind }) => {
    if (kind !== 'leader-changed' && kind !== 'state-received') return;
    for (const { cursor, wake } of subscribers.all()) {
      if (kind === 'state-received') cursor.onSnapshot();
      wake();
    }
  });
  return subscribers;
}

function closeWithoutLeader({ replica }: ReplicaRunner, stream: MessageStream): NodeJS.Timeout {
  let polls = 0;
  return setInterval(() => {
    polls = replica.raft.leader === 0 ? polls + 1 : 0;
    if (polls < leaderlessPollsMax) return;
    const message = "this node doesn't know the leader; use another node";
    stream.emit('error', toCallStatus(new LockFailure(LockCode.Unavailable, message)));
  }, leaderPollMs);
}

function onClose(stream: MessageStream, cleanup: () => void): void {
  stream.once('cancelled', cleanup);
  stream.once('error', cleanup);
  stream.once('close', cleanup);
}
