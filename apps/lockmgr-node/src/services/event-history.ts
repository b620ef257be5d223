/**
 * The newest events of this node, so that a watch can resume after a disconnect. The number is
 * limited: a watch that resumes too late is notified of the gap.
 */

import { LockEventKind } from '@windlass/lock-machine';
import type { IndexedEvents } from '@windlass/lock-replica';
import type { ReplicaRunner } from '../replica/replica-runner.ts';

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

  /**
   * Returns the events after an index, and whether some of them are lost.
   *
   * @param partBytesMax size limit; to get the rest, call this again with the last index
   */
  after(
    index: number,
    partBytesMax = Number.POSITIVE_INFINITY,
  ): { readonly gap: boolean; readonly events: readonly IndexedEvents[] } {
    const gap = index < this.#completeAfter;
    const events: IndexedEvents[] = [];
    let bytes = 0;
    for (const each of this.#entries) {
      if (each.index <= index) continue;
      if (bytes >= partBytesMax) break;
      bytes += estimateBytes(each);
      events.push(each);
    }
    return { gap, events };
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
