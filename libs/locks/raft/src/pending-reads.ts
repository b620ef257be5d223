/**
 * Reads that wait for the leader's confirmation (dissertation, 6.4). All new reads before a ready()
 * share a round. A round is confirmed when a quorum has returned its number or a higher one.
 */
import { assert } from '@windlass/base';
import type { ReadReady } from './types.ts';

const noReads: readonly ReadReady[] = [];

type Round = {
  readonly sequence: number;
  readonly firstReadId: number;
  readonly lastReadId: number;
  readonly index: number;
};

export class PendingReads {
  /** Number of the newest round. Only increases, until the node restarts. */
  sequence = 0;
  #lastReadId = 0;
  /** Later reads aren't in a round yet. */
  #lastReadIdInRound = 0;
  #rounds: Round[] = [];
  #ready: ReadReady[] = [];
  #lost: number[] = [];

  nextId(): number {
    this.#lastReadId += 1;
    return this.#lastReadId;
  }

  get waitsForRound(): boolean {
    return this.#lastReadId > this.#lastReadIdInRound;
  }

  /** @param applied last index passed to the state machine, including the current ready() */
  hasOutcome(applied: number): boolean {
    return this.#lost.length > 0 || (this.#ready[0]?.index ?? Number.POSITIVE_INFINITY) <= applied;
  }

  /** @param index the current commit index, so at least as high as at each nextId() */
  startRound(index: number): void {
    assert(this.waitsForRound, 'a round has at least one read');
    this.sequence += 1;
    this.#rounds.push({
      sequence: this.sequence,
      firstReadId: this.#lastReadIdInRound + 1,
      lastReadId: this.#lastReadId,
      index,
    });
    this.#lastReadIdInRound = this.#lastReadId;
  }

  get hasRounds(): boolean {
    return this.#rounds.length > 0;
  }

  /** Call it when a quorum has acknowledged the round with this number. */
  confirm(sequence: number): void {
    let count = 0;
    for (const round of this.#rounds) {
      if (round.sequence > sequence) break;
      count += 1;
      for (let readId = round.firstReadId; readId <= round.lastReadId; readId += 1) {
        this.#ready.push({ readId, index: round.index });
      }
    }
    if (count > 0) this.#rounds.splice(0, count);
  }

  /** Call it when the leadership is lost. All unconfirmed reads are lost too. */
  lose(): void {
    const first = this.#rounds[0]?.firstReadId ?? this.#lastReadIdInRound + 1;
    for (let readId = first; readId <= this.#lastReadId; readId += 1) this.#lost.push(readId);
    this.#rounds = [];
    this.#lastReadIdInRound = this.#lastReadId;
  }

  /** Returns the reads whose index is applied. The indexes of rounds never decrease. */
  takeReady(applied: number): readonly ReadReady[] {
    if (this.#ready.length === 0) return noReads;
    const later = this.#ready.findIndex(({ index }) => index > applied);
    return this.#ready.splice(0, later === -1 ? this.#ready.length : later);
  }

  takeLost(): readonly number[] {
    const lost = this.#lost;
    if (lost.length > 0) this.#lost = [];
    return lost;
  }
}
