/** Stores data that is too large for a message as objects, which the server splits into chunks. */
import type { Result } from '@windlass/base';
import { nanos, StorageType } from 'nats';
import { type ApiFailure, catchApiFailure, toApiFailure } from './api-failure.ts';
import { type Bus, requireClients } from './connection/bus.ts';

/** Maximum size of a message, including headers. Infinite without a connection. */
export function payloadBytesMax(bus: Bus): number {
  return bus.internal.link.clients?.connection.info?.max_payload ?? Number.POSITIVE_INFINITY;
}

export type StoredObject = {
  /** Created if it doesn't exist. Letters, digits, - and _. */
  readonly bucket: string;
  readonly name: string;
  readonly bytes: Uint8Array;
};

/** Options for a new bucket. */
export type BucketOptions = {
  /** Older objects are deleted. */
  readonly maxAgeMs: number;
  readonly replicas: number;
  /** Only for accounts that require a maximum size, because the server reserves it. */
  readonly bytesMax: number;
};

/** Stores an object, and replaces one with the same name. Never throws. */
export function putObject(
  bus: Bus,
  { bucket, bytes, name }: StoredObject,
  { maxAgeMs, replicas, bytesMax }: BucketOptions,
): Promise<Result<null, ApiFailure>> {
  return catchApiFailure(async () => {
    const { jetstream, manager } = requireClients(bus.internal.link);
    const options = { ttl: nanos(maxAgeMs), storage: StorageType.File };
    const store = await jetstream.views.os(bucket, { ...options }).catch((error: unknown) => {
      if (!/requires .* max bytes/.test(toApiFailure(error).message)) throw error;
      return jetstream.views.os(bucket, { ...options, max_bytes: bytesMax });
    });
    // Servers from 2.12 on reject the client's own option for this.
    const status = await store.status();
    if (status.replicas < replicas) {
      await manager.streams.update(status.streamInfo.config.name, { num_replicas: replicas });
    }
    await store.putBlob({ name }, bytes);
    return null;
  });
}
