/**
 * What a leader knows about another member, and how much it may send to it.
 *
 * - probe: the leader searches for the position where the logs match, with one append at a time
 * - replicate: the leader sends appends without waiting, within the limits of the inflight window
 * - snapshot: the leader is sending a snapshot, and nothing else
 *
 * Next: replication.ts.
 */
import { unreachable } from '@windlass/base';
import { InflightWindow } from './inflight.ts';
import type { NodeId, ProgressView, RaftSettings } from './types.ts';

export class Progress {
  readonly id: NodeId;
  /** Highest index known to be durable on the member. */
  match = 0;
  /** Next index to send. Invariant: match < next. */
  next: number;
  state: ProgressView['state'] = 'probe';
  /** Time of the last response, or of joining, in ticks since the leader was elected. */
  lastContact: number;
  /** True if it has responded within the shortest election timeout. */
  recentlyActive = true;
  /** Only for probe: an append was sent, and the next one waits for the response. */
  probeSent = false;
  /** Only for snapshot: the index of the snapshot that is being sent. */
  snapshotIndex = 0;
  /** Newest round of read confirmations that the member has acknowledged. */
  readSequence = 0;
  /** The last commit index that was sent. */
  commitSent = 0;
  /** The next ready() sends a heartbeat, unless it sends an append. */
  heartbeatDue = false;
  /** Send an append, even if it is empty: the response shows whether anything was lost. */
  appendDue = false;
  /** An append was sent since the last tick. */
  appendSent = false;
  readonly inflight: InflightWindow;

  constructor(id: NodeId, next: number, lastContact: number, settings: RaftSettings) {
    this.id = id;
    this.next = next;
    this.lastContact = lastContact;
    this.inflight = new InflightWindow(settings.inflightMessagesMax, settings.inflightBytesMax);
  }

  becomeProbe(next: number): void {
    this.state = 'probe';
    this.next = Math.max(next, this.match + 1);
    this.probeSent = false;
    this.snapshotIndex = 0;
    this.inflight.clear();
  }

  becomeReplicate(): void {
    this.state = 'replicate';
    this.next = this.match + 1;
    this.probeSent = false;
    this.snapshotIndex = 0;
    this.inflight.clear();
  }

  becomeSnapshot(index: number): void {
    this.state = 'snapshot';
    this.snapshotIndex = index;
    this.next = index + 1;
    this.probeSent = false;
    this.inflight.clear();
  }

  /** Call it when an append was sent. */
  sent(lastIndex: number, bytes: number): void {
    if (this.state === 'replicate') {
      this.next = lastIndex + 1;
      this.inflight.add(lastIndex, bytes);
    } else {
      this.probeSent = true;
    }
  }

  /** Returns true if `match` has increased. */
  matched(index: number): boolean {
    if (index <= this.match) return false;
    this.match = index;
    this.next = Math.max(this.next, index + 1);
    return true;
  }

  mayAppend(): boolean {
    switch (this.state) {
      case 'probe':
        return !this.probeSent;
      case 'replicate':
        return !this.inflight.full();
      case 'snapshot':
        return false;
      default:
        return unreachable(this.state);
    }
  }

  view(): ProgressView {
    const { id, match, next, state, recentlyActive } = this;
    return { id, match, next, state, recentlyActive };
  }
}
