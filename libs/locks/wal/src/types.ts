/** Input and output of openWal(). Next: open-wal.ts, then wal.ts. */
import type { Entry, HardState, NodeId, SnapshotDescription } from '@windlass/raft';
import type { WalDamage, WalFailedError } from './damage.ts';
import type { WalFiles } from './files.ts';

/** Set once, before the first append. A node that loses its data needs a new identity. */
export type Identity = {
  readonly clusterId: number;
  readonly nodeId: NodeId;
  readonly name: string;
  /** Other data that the caller wants to store, for example the ID of a group of regions. */
  readonly attributes: Readonly<Record<string, string>>;
};

/** Callbacks for metrics and logs. They must be fast, and must not throw. */
export type WalObserver = {
  /** A batch is durable. The time includes the write and the sync. */
  readonly synced?: (elapsedMs: number, bytes: number) => void;
  /** The first write or sync failed, maybe in the background. The node must exit. */
  readonly failed?: (error: WalFailedError) => void;
};

export type WalOptions = {
  /** Size of a segment: a multiple of 4,096, up to segmentBytesMax. */
  readonly segmentBytes?: number;
  /** Maximum number of segments that are prepared for later. At least 1. */
  readonly spareSegmentsMax?: number;
  /** The mark of the last batch is synced after this time without a new batch. */
  readonly markSyncDelayMs?: number;
  /** How long to wait for the folder's lock, because a killed process may need a moment to end. */
  readonly lockWaitMs?: number;
  readonly observer?: WalObserver;
  readonly files?: WalFiles;
};

export type WalStart = {
  /** `commit` is at least the snapshot's index, and at most the last index. */
  readonly hardState: HardState;
  readonly snapshot: SnapshotDescription | null;
  /** The entries after the snapshot, without gaps. */
  readonly entries: readonly Entry[];
};

export type OpenedWal = {
  readonly wal: Wal;
  /** Null if the folder is new, or setIdentity() was never called. */
  readonly identity: Identity | null;
  readonly start: WalStart;
  /** Size of an incomplete batch that was removed. It was never confirmed. Usually 0. */
  readonly tornBytes: number;
  /** Damaged snapshots that an older one could replace. Log them. */
  readonly warnings: readonly WalDamage[];
};

export type WalBatch = {
  /** Null if it hasn't changed. */
  readonly hardState: HardState | null;
  /** Without gaps. They replace all entries in the log from the first one's index on. */
  readonly entries: readonly Entry[];
};

export type InstallBatch = WalBatch & {
  /** The snapshot that was passed to receiveSnapshot(). */
  readonly snapshot: SnapshotDescription;
};

export type SavedSnapshot = {
  readonly description: SnapshotDescription;
  /** Size of the state, without the file format. */
  readonly stateBytes: number;
  /** Chunks of up to 1 MiB. Each one is checked first. Throws WalDamagedError. */
  readonly chunks: AsyncIterable<Uint8Array>;
};

export type WalStats = {
  /** Segments in use. */
  readonly segments: number;
  /** Segments that are prepared for later. */
  readonly spareSegments: number;
  /** Size of all segments, including the prepared ones. */
  readonly bytes: number;
  /** Durable batches since the start, with one fdatasync each. */
  readonly syncs: number;
  /** Writes to segments since the start. */
  readonly writes: number;
  /** How often the mark was synced. */
  readonly markSyncs: number;
  readonly lastIndex: number;
  /** Index of the newest snapshot, or 0. */
  readonly snapshotIndex: number;
};

/**
 * An open log. After a failed write or sync, all calls reject with the same WalFailedError. The
 * state of the disk is then unknown, and the node must exit.
 */
export type Wal = {
  /** Atomic and durable. */
  readonly setIdentity: (identity: Identity) => Promise<void>;
  /** Resolves when the batch is durable, after one write and one fdatasync. One call at a time. */
  readonly append: (batch: WalBatch) => Promise<void>;
  /**
   * Saves a snapshot of this node, in parallel with append(). Keeps one older snapshot. One call at
   * a time. If `chunks` throws, only this call fails.
   */
  readonly saveSnapshot: (
    description: SnapshotDescription,
    chunks: AsyncIterable<Uint8Array>,
  ) => Promise<void>;
  /**
   * Stores a snapshot from a leader, in parallel with append(). A restart removes it, unless
   * installSnapshot() was called. Replaces an earlier one. One call at a time.
   */
  readonly receiveSnapshot: (
    description: SnapshotDescription,
    chunks: AsyncIterable<Uint8Array>,
  ) => Promise<void>;
  /**
   * Replaces the log and the state by the received snapshot and this batch, atomically. After a
   * crash, only the last entries of the batch may be missing. Don't call it in parallel with
   * append().
   */
  readonly installSnapshot: (batch: InstallBatch) => Promise<void>;
  /** The newest snapshot. Its chunks can be read repeatedly, until two newer ones are saved. */
  readonly openSnapshot: () => SavedSnapshot | null;
  /** Releases segments whose entries are all at or below the index. A snapshot must include it. */
  readonly compact: (index: number) => Promise<void>;
  readonly stats: () => WalStats;
  /** Waits for background work, and releases the folder. */
  readonly close: () => Promise<void>;
};
