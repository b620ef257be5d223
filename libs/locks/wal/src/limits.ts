/** All limits of the log, with their reasons. */

/** Lasts about 6 s at 10 MB/s. This is enough time to create the next one. */
export const segmentBytesDefault = 64 * 1024 * 1024;

/** When a log is opened, each segment is read into memory as a whole. */
export const segmentBytesMax = 256 * 1024 * 1024;

/** Room for one header and a few records. */
export const segmentBytesMin = 4_096;

/** The next segment, plus one recycled by compaction. More would only waste disk space. */
export const spareSegmentsMaxDefault = 2;

/** Long enough to avoid two syncs per batch under load. Short, because of power failures. */
export const markSyncDelayMsDefault = 20;

/** After a process is killed, the kernel may need a moment to release its lock. */
export const lockWaitMsDefault = 2_000;

/** Time between two attempts to get the lock. */
export const lockRetryMs = 20;

/** Zeros are written in chunks of this size, so that no write blocks the disk for long. */
export const fillChunkBytes = 1024 * 1024;

/** Background writes are synced in steps of this size. Larger syncs would delay appends. */
export const backgroundSyncBytes = 4 * 1024 * 1024;

/** Size of the buffer for batches. After a batch that needs more, it shrinks again. */
export const keptBufferBytesMax = 4 * 1024 * 1024;

/** Maximum size of a chunk in a snapshot file. Each chunk is checked as a whole. */
export const snapshotFrameBytesMax = 1024 * 1024;

/** Entries of an opened log are in blocks of this size, which are freed when Raft drops them. */
export const slabBytes = 1024 * 1024;

/** Size of the first block. Each block is twice as large as the one before. */
export const firstSlabBytes = 16 * 1024;

/** The newest snapshot, and one that can replace it if its file is damaged. */
export const snapshotsRetained = 2;
