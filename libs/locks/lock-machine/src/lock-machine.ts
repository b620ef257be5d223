/**
 * The state machine of the lock manager: log entries in, results and events out.
 *
 * Read next: granting.ts (how a request gets its lock), operations.ts (commands of sessions),
 * commands.ts (commands of leaders and operators), state.ts (the state). README.md has the rules.
 */
import { assert, fail, ok, type Result } from '@windlass/base';
import type { Command, SessionOwner } from '@windlass/lock-wire';
import { applyCommand } from './commands.ts';
import { findHold, findHoldByToken, isQueued, listSessionWaiters } from './lists.ts';
import { Output } from './output.ts';
import { type RestoreError, SnapshotReader } from './restore.ts';
import { LockScan } from './scan.ts';
import { SnapshotWriter } from './snapshot.ts';
import { State } from './state.ts';
import type {
  ApplyOutput,
  EntryPosition,
  LockView,
  MachineCounts,
  MachineSnapshot,
  SessionView,
} from './types.ts';
import { type VersionTable, versionTable } from './versions.ts';
import { toLockView, toSessionView } from './views.ts';

export class LockMachine {
  #state: State;

  /** @param versions features by version; the simulation of rolling upgrades passes its own */
  constructor(versions: VersionTable = versionTable) {
    this.#state = new State(versions);
  }

  /** Restores a machine from a snapshot. The parameter is the same as for the constructor. */
  static restore(versions: VersionTable = versionTable): MachineRestore {
    const reader = new SnapshotReader(new State(versions));
    return {
      push: (chunk) => reader.push(chunk),
      finish: () => {
        const read = reader.finish();
        if (!read.ok) return fail(read.error);
        const machine = new LockMachine(versions);
        machine.#state = read.value;
        return ok(machine);
      },
    };
  }

  /**
   * Applies one entry.
   *
   * @param position its index must be higher than that of all earlier entries
   * @throws AssertionError if the index isn't higher
   * @throws UnknownVersionError if the log needs a newer binary
   */
  apply(position: EntryPosition, commands: readonly Command[]): ApplyOutput {
    const { index, term } = position;
    assert(index > this.#state.appliedIndex, 'an entry is applied once');
    this.#state.appliedIndex = index;
    const output = new Output();
    for (const command of commands) applyCommand(this.#state, term, command, output);
    return output;
  }

  get appliedIndex(): number {
    return this.#state.appliedIndex;
  }

  session(sessionId: number): SessionView | null {
    const session = this.#state.sessions.get(sessionId);
    return session === undefined ? null : toSessionView(session);
  }

  /** Null if the session has none. Undefined if it doesn't exist. */
  findOwner(sessionId: number): SessionOwner | null | undefined {
    return this.#state.sessions.get(sessionId)?.owner;
  }

  /** In no defined order. Don't apply entries while you read them. */
  *sessions(): Generator<SessionView> {
    for (const session of this.#state.sessions.values()) yield toSessionView(session);
  }

  /** Null if the lock is free. Contains at most shownPerLockMax holders and as many waiters. */
  get(key: string): LockView | null {
    const lock = this.#state.locks.get(key);
    return lock === undefined ? null : toLockView(lock);
  }

  validate(
    key: string,
    token: number,
  ): { readonly valid: boolean; readonly lastExclusiveToken: number } {
    const lock = this.#state.locks.get(key);
    const hold = lock === undefined ? null : findHoldByToken(lock, token);
    return { valid: hold !== null, lastExclusiveToken: this.#state.lastExclusiveToken(key) };
  }

  /** True while the session holds the lock with this token. */
  isHeld(sessionId: number, key: string, token: number): boolean {
    const lock = this.#state.locks.get(key);
    return lock !== undefined && findHoldByToken(lock, token)?.session.id === sessionId;
  }

  /** True while the session holds the lock or waits for it. */
  isInvolved(sessionId: number, key: string): boolean {
    const session = this.#state.sessions.get(sessionId);
    const lock = this.#state.locks.get(key);
    if (session === undefined || lock === undefined) return false;
    if (findHold(lock, session) !== null) return true;
    // Saves the search, which any client can cause with each operation.
    if (session.usage?.waiters.has(lock) === false) return false;
    return isQueued(lock, session);
  }

  /** True while the session's acquire is in a queue. */
  isWaiting(sessionId: number, sequence: number): boolean {
    return this.#state.sessions.get(sessionId)?.waiters?.has(sequence) === true;
  }

  /** Sequences of the session's acquires that are in queues. */
  listWaits(sessionId: number): readonly number[] {
    const session = this.#state.sessions.get(sessionId);
    return session === undefined ? [] : listSessionWaiters(session).map(({ sequence }) => sequence);
  }

  /**
   * Finds the next `limit` locks after a key ('' for the first), sorted by UTF-16 code units.
   *
   * @param isWaitedOnly only locks with a queue
   */
  scan(prefix: string, afterKey: string, limit: number, isWaitedOnly = false): LockScan {
    return new LockScan(this.#state, prefix, afterKey, limit, isWaitedOnly);
  }

  counts(): MachineCounts {
    const { sessions, locks, holdCount, waiterCount, version, lastToken, limits } = this.#state;
    return {
      sessions: sessions.size,
      locks: locks.size,
      holds: holdCount,
      waiters: waiterCount,
      version,
      lastToken,
      limits,
    };
  }

  /** Starts a snapshot of the current state. Only one can run at a time. */
  snapshot(): MachineSnapshot {
    return new SnapshotWriter(this.#state);
  }

  /** For checks of invariants, which read everything. Only `apply` may change it. */
  get state(): Readonly<State> {
    return this.#state;
  }
}

/** Reads a snapshot. Push all its bytes in order, in pieces of any size. Then call finish(). */
export type MachineRestore = {
  readonly push: (chunk: Uint8Array) => void;
  readonly finish: () => Result<LockMachine, RestoreError>;
};
