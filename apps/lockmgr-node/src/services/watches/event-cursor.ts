/** The position of one watch in the history of events. Past and new events take the same path. */
import { create } from '@bufbuild/protobuf';
import type { LockEvent } from '@windlass/lock-machine';
import type { IndexedEvents } from '@windlass/lock-replica';
import { type WatchResponse, WatchResponseSchema } from '@windlass/proto/lock/v1';
import type { ReplicaRunner } from '../../replica/replica-runner.ts';
import type { Cursor } from './cursor.ts';
import type { EventHistory } from './event-history.ts';
import { hasPrefix } from './subscribers.ts';

/**
 * A response ends after about this size: up to 500 events, which take a few milliseconds to encode.
 * The end of a session can free 10,000 locks in one entry.
 */
const responseBytesMax = 32 * 1024;

/** Maximum size of the numbers in an event. */
const numbersBytes = 64;

type EventCursorDeps = {
  readonly history: EventHistory;
  readonly replica: ReplicaRunner['replica'];
  readonly prefix: string;
  readonly showsSessions: boolean;
};

export class EventCursor implements Cursor<WatchResponse> {
  readonly #deps: EventCursorDeps;
  /** All entries up to this index are sent. The client can resume from here. */
  #index: number;
  /** How many events of the following entry are sent or skipped. */
  #offset = 0;
  /** False if the entries after #index are known to have no events for this watch. */
  #isBehind = true;
  #hasGap: boolean;
  #needsHeartbeat = false;
  /** True until the events that the client has missed are sent. A heartbeat follows them. */
  #isStarting = true;

  /** @param afterIndex 0 starts after `currentIndex`, the leader's index at the time of the call */
  constructor(deps: EventCursorDeps, afterIndex: number, currentIndex: number) {
    this.#deps = deps;
    const isFromOtherCluster = afterIndex > currentIndex;
    this.#hasGap = isFromOtherCluster;
    this.#index = afterIndex === 0 || isFromOtherCluster ? currentIndex : afterIndex;
  }

  get isDue(): boolean {
    return this.#isBehind || this.#hasGap || this.#needsHeartbeat;
  }

  onEntry(index: number): void {
    // The entries in between had no events for this watch, so their loss would be no gap.
    if (!this.#isBehind) this.#advanceTo(index - 1);
    this.#isBehind = true;
  }

  onSnapshot(): void {
    this.#skipLostEvents();
  }

  onHeartbeat(): void {
    if (!this.#isBehind) this.#advanceTo(this.#deps.replica.machine.appliedIndex);
    this.#requestHeartbeat();
  }

  next(): WatchResponse | null {
    if (this.#isBehind && this.#index < this.#deps.history.completeAfter) this.#skipLostEvents();
    const gap = this.#hasGap;
    const events = this.#isBehind && !gap ? this.#readHistory() : [];
    const isHeartbeat = events.length === 0 && !gap;
    if (isHeartbeat && !this.#needsHeartbeat) return null;
    if (isHeartbeat) this.#needsHeartbeat = false;
    this.#hasGap = false;
    return create(WatchResponseSchema, {
      index: BigInt(this.#index),
      gap,
      events: events.map(({ key, kind, metadata, sessionId, token }) => ({
        key,
        kind,
        metadata,
        sessionId: BigInt(this.#deps.showsSessions ? sessionId : 0),
        token: BigInt(token),
      })),
    });
  }

  /** A heartbeat confirms the client's view. A disconnected node can't do that. */
  #requestHeartbeat(): void {
    this.#needsHeartbeat = this.#deps.replica.raft.leader !== 0;
  }

  #readHistory(): readonly LockEvent[] {
    const { history } = this.#deps;
    const entry = history.findAfter(this.#index);
    const events = entry === null ? [] : this.#readEntry(entry);
    this.#isBehind = this.#index < history.newestIndex;
    if (this.#isStarting && !this.#isBehind) {
      this.#isStarting = false;
      this.#requestHeartbeat();
    }
    return events;
  }

  /**
   * Returns the matching events that fit into one response. The cursor only reaches the entry's
   * index with the last of them. If the stream breaks earlier, the client gets all of them again.
   */
  #readEntry({ events, index }: IndexedEvents): readonly LockEvent[] {
    this.#advanceTo(index - 1);
    const matching: LockEvent[] = [];
    let bytes = 0;
    for (const event of events.slice(this.#offset)) {
      if (hasPrefix(event.key, this.#deps.prefix)) {
        if (bytes >= responseBytesMax) return matching;
        matching.push(event);
        bytes += numbersBytes + event.key.length + event.metadata.length;
      }
      this.#offset += 1;
    }
    this.#advanceTo(index);
    return matching;
  }

  #skipLostEvents(): void {
    this.#advanceTo(this.#deps.history.completeAfter);
    this.#hasGap = true;
  }

  #advanceTo(index: number): void {
    if (index <= this.#index) return;
    this.#index = index;
    this.#offset = 0;
  }
}
