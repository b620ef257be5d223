/** Creates a LockReplica: its settings, and its state from the snapshot and the log on disk. */
import { assert, seededRandom, systemClock } from '@windlass/base';
import { LockMachine } from '@windlass/lock-machine';
import { LockReplica, type ReplicaSettings } from '@windlass/lock-replica';
import type { RaftStart } from '@windlass/raft';
import type { Wal, WalStart } from '@windlass/wal';
import { machineVersionMax } from '../base/machine-versions.ts';
import { type LockmgrSettings } from '../base/settings.ts';

/** Maximum number of operations in progress on the leader. An operation of 2 KiB counts as three. */
const inflightOperationsMax = 100_000;
/** If a disk write takes longer, the leader transfers the leadership, provided that the followers have written the data. */
const slowDiskMs = 500;

/** Raft's clock ticks 15 times in an election timeout of 150 ms. */
export const tickMs = 10;

/**
 * The shortest election timeout while the leader is connected. Under a CPU limit, a full garbage
 * collection silences a healthy leader for up to 700 ms. The connections of a crashed one close.
 */
const connectedTimeoutMsMin = 1_000;

/**
 * Bytes of entries in one message: two of the largest entries (512 KiB), far below the 4 MiB of a
 * gRPC message.
 */
const appendBytesMax = 1024 * 1024;

/** Unacknowledged messages and bytes for one follower: a few milliseconds of a full stream. */
const inflightMessagesMax = 256;
export const inflightBytesMax = 32 * 1024 * 1024;

/** Limit for uncommitted entries of a leader. Further requests must wait. */
const uncommittedBytesMax = 64 * 1024 * 1024;

/**
 * Work limit per turn. A unit is one command or lock change, and takes about 3 us. Closing a
 * session always takes one turn, even with LOCK_HOLDS_PER_SESSION_MAX locks.
 */
const turnUnitsMax = 2_000;

/**
 * Rate limit for expiring sessions: it frees a million locks within 5 s, and other clients are
 * still served.
 */
const expiryPace = { unitsMax: 1_000, unitsPerMs: 200 };

export function toReplicaSettings(
  settings: LockmgrSettings,
  { clusterId, nodeId }: { readonly clusterId: number; readonly nodeId: number },
  newId: () => number,
  newSessionId = newId,
): ReplicaSettings {
  const { electionTimeoutMs, heartbeatIntervalMs } = settings;
  return {
    raft: {
      id: nodeId,
      electionTicks: Math.max(Math.round(electionTimeoutMs / tickMs), 2),
      graceTicks: Math.max(Math.round((connectedTimeoutMsMin - electionTimeoutMs) / tickMs), 0),
      // Rounded down, so that two heartbeats fit into an election timeout.
      heartbeatTicks: Math.max(Math.floor(heartbeatIntervalMs / tickMs), 1),
      appendBytesMax,
      inflightMessagesMax,
      inflightBytesMax,
      uncommittedBytesMax,
      random: seededRandom(newId()),
    },
    tickMs,
    region: settings.regionId,
    clusterId,
    ttlDefaultMs: settings.defaultTimeoutMs,
    limits: {
      sessionsMax: settings.sessionsMax,
      locksMax: settings.locksMax,
      waitersPerLockMax: settings.waitersPerLockMax,
      holdsPerSessionMax: settings.holdsPerSessionMax,
    },
    inflightOperationsMax,
    turnUnitsMax,
    expiryPace,
    slowDiskMs,
    machineVersionMax,
    hasClientAuth: settings.clientAuthMode !== 'off',
    newSessionId,
  };
}

/** Restores the replica from the disk. Throws if the snapshot can't be read. */
export async function openReplica(
  settings: ReplicaSettings,
  wal: Wal,
  start: WalStart,
): Promise<LockReplica> {
  const machine = await restoreMachine(wal);
  const raftStart: RaftStart = { ...start, applied: machine.appliedIndex };
  assert(machine.appliedIndex === (start.snapshot?.index ?? 0), 'the snapshot matches the log');
  return new LockReplica(settings, raftStart, machine, systemClock.monotonicMs());
}

async function restoreMachine(wal: Wal): Promise<LockMachine> {
  const snapshot = wal.openSnapshot();
  if (snapshot === null) return new LockMachine();
  const restore = LockMachine.restore();
  for await (const chunk of snapshot.chunks) restore.push(chunk);
  const restored = restore.finish();
  if (restored.ok) return restored.value;
  if (restored.error.kind === 'unknown-version') throw restored.error;
  throw new Error(`the snapshot can't be read: ${restored.error.message}`);
}
