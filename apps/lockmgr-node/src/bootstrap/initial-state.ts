/**
 * The initial state of a new cluster: a snapshot with the members and the first token. It is
 * byte-for-byte identical on all nodes.
 */
import { LockMachine } from '@windlass/lock-machine';
import type { Configuration, HardState, SnapshotDescription } from '@windlass/raft';

/** The first token depends on the time, so a new cluster never reuses tokens of an earlier one. */
const tokenEpochMs = Date.UTC(2025, 0, 1);

/** A cluster would need this many grants per millisecond to reach the tokens of a later one. */
const tokensPerMs = 4_096;

/**
 * Like tokensPerMs, for two clusters that start from the same LOCK_TOKEN_FLOOR. It is lower, so
 * that the clock overtakes every floor, but still more than a cluster can grant.
 */
const floorTokensPerMs = 256;

/**
 * The first log index depends on the time, too. So clients that watched an earlier cluster are
 * notified of a gap. With this many tokens per index, there are at least 16 indexes per millisecond.
 */
const tokensPerIndex = 16;

/**
 * The tokens of a cluster that is created now start above this number. It is never below
 * `configuredFloor`, and it rises with every millisecond, however wrong the clock is. So a floor
 * that stays set doesn't give two clusters the same tokens (ADR 0014). Below 2^53 for 69 years.
 *
 * @param nowMs Unix time
 * @param configuredFloor LOCK_TOKEN_FLOOR, or 0
 */
export function computeTokenFloor(nowMs: number, configuredFloor: number): number {
  const sinceEpochMs = Math.max(nowMs - tokenEpochMs, 0);
  const byClock = sinceEpochMs * tokensPerMs;
  // Adding nowMs keeps the result rising on a clock that was reset to a time before the epoch.
  const byFloor = configuredFloor + sinceEpochMs * floorTokensPerMs + nowMs;
  return Math.max(byClock, byFloor);
}

/** First log index of a cluster with this first token. */
function computeFirstIndex(tokenFloor: number): number {
  return Math.max(Math.floor(tokenFloor / tokensPerIndex), 1);
}

type InitialState = {
  readonly description: SnapshotDescription;
  readonly machine: LockMachine;
  readonly hardState: HardState;
};

export function createInitialState(configuration: Configuration, tokenFloor: number): InitialState {
  const machine = new LockMachine();
  const index = computeFirstIndex(tokenFloor);
  const position = { index, term: 1 };
  machine.apply(position, [{ kind: 'raise-tokens', floor: tokenFloor }]);
  return {
    description: { ...position, configuration },
    machine,
    hardState: { term: 1, votedFor: 0, commit: index },
  };
}

/** Streams a snapshot of the machine in chunks. */
export async function* streamSnapshot(machine: LockMachine): AsyncGenerator<Uint8Array> {
  const snapshot = machine.snapshot();
  try {
    for (let chunk = snapshot.next(chunkBytes); chunk !== null; chunk = snapshot.next(chunkBytes)) {
      yield chunk;
    }
  } finally {
    snapshot.close();
  }
}

const chunkBytes = 256 * 1024;
