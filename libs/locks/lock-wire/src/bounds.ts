/** Maximum sizes of operations and frames. lock.proto documents the same limits. */

/** All nodes keep the keys in memory, and lists show them. Meant for paths, not documents. */
export const keyBytesMax = 1024;

/** Stored by all nodes and shown with the lock. Meant for an address or a small document. */
export const metadataBytesMax = 4096;

/** Permits of a semaphore. Each can have its own holder, which needs memory on all nodes. */
export const permitsMax = 1_000_000;

/** Shown in lists and logs. The maximum length of a host name. */
export const clientNameBytesMax = 255;

/** The default of gRPC. A larger frame would also delay other clients. */
export const frameBytesMax = 4 * 1024 * 1024;

/** An operation can have just 2 bytes. Without this limit, 4 MiB could become 2,000,000 objects. */
export const operationsPerFrameMax = 10_000;

/**
 * Holds that a client can check in one frame. They are all looked up in one turn, together with
 * those of other clients after a failover. With 10,000 holds on a semaphore, one lookup takes
 * 10,000 steps.
 */
export const heldPerFrameMax = 100;

/** Maximum for sequences, tokens, indexes and IDs: larger integers aren't exact. */
export const integerMax = Number.MAX_SAFE_INTEGER;

/** Limit for uint32 in the .proto files: milliseconds, counts and positions. */
export const uint32Max = 0xffff_ffff;

/** The limits that validateOperation checks. */
export type OperationBounds = {
  readonly keyBytesMax: number;
  readonly metadataBytesMax: number;
  readonly permitsMax: number;
};

export const operationBounds: OperationBounds = { keyBytesMax, metadataBytesMax, permitsMax };
