/**
 * The newest events of this node, which all watches read at their own pace. The number is limited:
 * a watch that reads too slowly, or resumes too late, is notified of the gap.
 */

import { LockEventKind } from '@windlass/lock-machine';
import type { IndexedEvents } from '@windlass/lock-replica';
import type { ReplicaRunner } from '../../replica/replica-runner.ts';
import { countLeading } from './binary-search.ts';

/** Number of stored entries: a few seconds of a busy cluster, hours of an idle one. */
const entriesMax = 10_000;

/** Memory limit for their events. An entry can have 10,000 events, each with 4 KiB of metadata. */
const bytesMax = 16 * 1024 * 1024;

export class EventHistory {
  #entries: IndexedEvents[] = [];
  #bytes = 0;
  /** All events after this index are stored. */
  #completeAfter: number;

  /** @param appliedIndex applied index at the start; earlier events are unknown */
  constructor(appliedIndex: number) {
    this.#completeAfter = appliedIndex;
  }

  /** Events up to this index may be lost. All later ones are stored. */
  get completeAfter(): number {
    return this.#completeAfter;
  }

  /** Index of the newest events; 0 if there are none. */
  get newestIndex(): number {
    return this.#entries.at(-1)?.index ?? 0;
  }

  /** Stores the events of this replica from now on. */
  follow(runner: ReplicaRunner): void {
    this.reset(runner.replica.machine.appliedIndex);
    runner.onEvents((events) => this.add(events));
    runner.onNotice((notice) => {
      if (notice.kind === 'state-received') this.reset(notice.index);
    });
  }

  add(events: IndexedEvents): void {
    this.#entries.push(events);
    this.#bytes += estimateBytes(events);
    // Deletes half of them in one batch. Each deletion moves all remaining entries.
    if (this.#entries.length >= 2 * entriesMax || this.#bytes >= 2 * bytesMax) this.#trim();
  }

  /** Call this after a snapshot has replaced the state. The events in between are unknown. */
  reset(appliedIndex: number): void {
    // Later entries may have been applied in the same turn.
    this.#entries = this.#entries.filter(({ index }) => index > appliedIndex);
    this.#bytes = this.#entries.reduce((bytes, events) => bytes + estimateBytes(events), 0);
    this.#completeAfter = appliedIndex;
  }

  /** The oldest stored entry after an index. Compare the index with `completeAfter` first. */
  findAfter(index: number): IndexedEvents | null {
    const entries = this.#entries;
    const olderCount = countLeading(entries.length, (at) => (entries[at]?.index ?? 0) <= index);
    return entries[olderCount] ?? null;
  }

  /** True if this node knows that an operator has force-released this hold. */
  wasForceReleased(key: string, token: number): boolean {
    const { ForceReleased } = LockEventKind;
    return this.#entries.some(({ events }) =>
      events.some(
        (each) => each.token === token && each.kind === ForceReleased && each.key === key,
      ),
    );
  }

  #trim(): void {
    let first = this.#entries.length;
    this.#bytes = 0;
    for (const each of this.#entries.toReversed()) {
      if (this.#entries.length - first >= entriesMax || this.#bytes >= bytesMax) break;
      first -= 1;
      this.#bytes += estimateBytes(each);
      this.#completeAfter = each.index - 1;
    }
    this.#entries = this.#entries.slice(first);
  }
}

/** Size of an event without its key and metadata. */
const eventBytes = 100;

function estimateBytes({ events }: IndexedEvents): number {
  let bytes = eventBytes;
  for (const { key, metadata } of events) bytes += eventBytes + key.length + metadata.length;
  return bytes;
}
