/**
 * Restores the state from a snapshot, in chunks of any size. Damaged snapshots are rejected: their
 * structure, counts or CRC are wrong.
 */

import { fail, ok, type Result } from '@windlass/base';
import { LockMode } from '@windlass/lock-wire';
import { type ByteReader, BytesError } from './byte-reader.ts';
import { byTicket } from './lists.ts';
import { ensureDetails, Hold, Lock, type Session, Waiter } from './records.ts';
import {
  type Header,
  type HoldRecord,
  RecordKind,
  readHeader,
  readHold,
  readSession,
  readWaiter,
  type WaiterRecord,
} from './snapshot-format.ts';
import { SnapshotRecords } from './snapshot-records.ts';
import type { State } from './state.ts';
import { UnknownVersionError } from './versions.ts';

/** Why a snapshot can't be restored. */
export type RestoreError =
  /** The bytes aren't a complete snapshot. */
  | { readonly kind: 'damaged'; readonly message: string }
  /** This binary is too old for the version of the snapshot. */
  | UnknownVersionError;

export class SnapshotReader {
  readonly #state: State;
  readonly #waiters = new Map<string, WaiterRecord[]>();
  readonly #records = new SnapshotRecords((kind, reader) => this.#take(kind, reader));
  #error: RestoreError | null = null;

  constructor(state: State) {
    this.#state = state;
  }

  /** Reads the next bytes. finish() reports any error. */
  push(chunk: Uint8Array): void {
    this.#attempt(() => this.#records.push(chunk));
  }

  finish(): Result<State, RestoreError> {
    this.#attempt(() => {
      this.#records.finish();
      this.#linkWaiters();
    });
    return this.#error === null ? ok(this.#state) : fail(this.#error);
  }

  #attempt(read: () => void): void {
    if (this.#error !== null) return;
    try {
      read();
    } catch (error) {
      if (error instanceof UnknownVersionError) this.#error = error;
      else if (!(error instanceof BytesError)) throw error;
      else this.#error = { kind: 'damaged', message: error.message };
    }
  }

  #take(kind: number, reader: ByteReader): void {
    switch (kind) {
      case RecordKind.Header:
        this.#addHeader(readHeader(reader));
        break;
      case RecordKind.Session:
        this.#addSession(readSession(reader));
        break;
      case RecordKind.Hold:
        this.#addHold(readHold(reader));
        break;
      case RecordKind.Waiter:
        this.#addWaiter(readWaiter(reader));
        break;
      default:
        throw new BytesError(`the snapshot has a record of the unknown kind ${kind}`);
    }
    if (reader.more()) throw new BytesError('the snapshot has a record that is too long');
  }

  #addHeader(header: Header): void {
    const state = this.#state;
    state.setVersion(header.version);
    state.appliedIndex = header.index;
    state.lastToken = header.lastToken;
    state.lastTicket = header.lastTicket;
    state.limits = header.limits;
  }

  #addSession(session: Session): void {
    if (this.#state.sessions.get(session.id) !== undefined)
      throw new BytesError('the snapshot has a duplicate session');
    this.#state.attachSession(session);
  }

  #addHold(record: HoldRecord): void {
    const { key, mode, token, sequence, permits, metadata } = record;
    const state = this.#state;
    let lock = state.locks.get(key);
    if (lock === undefined) {
      lock = new Lock(key, mode);
      state.locks.add(key, lock);
    } else if (lock.mode !== mode || mode === LockMode.Exclusive) {
      throw new BytesError('the snapshot has two conflicting holders');
    }
    if (mode !== LockMode.Exclusive) {
      const details = ensureDetails(lock);
      details.limit = record.limit;
      details.lastExclusiveToken = record.lastExclusiveToken;
    }
    const session = this.#session(record.sessionId);
    const hold = new Hold(lock, session, token, sequence, permits, metadata, 0);
    hold.metadataSequence = record.metadataSequence;
    state.attachHold(hold);
  }

  #addWaiter(record: WaiterRecord): void {
    const queue = this.#waiters.get(record.key);
    if (queue === undefined) this.#waiters.set(record.key, [record]);
    else queue.push(record);
  }

  /** Sorted by ticket, because the snapshot has the waiters in any order. */
  #linkWaiters(): void {
    for (const [key, records] of this.#waiters) {
      const lock = this.#state.locks.get(key);
      if (lock === undefined) throw new BytesError('the snapshot has a queue without a holder');
      const waiters = records.map(
        (record) => new Waiter(lock, this.#session(record.sessionId), record.ticket, record, 0),
      );
      for (const waiter of byTicket(waiters)) this.#state.attachWaiter(waiter);
    }
    this.#waiters.clear();
  }

  #session(id: number): Session {
    const session = this.#state.sessions.get(id);
    if (session === undefined) throw new BytesError('the snapshot refers to a missing session');
    return session;
  }
}
