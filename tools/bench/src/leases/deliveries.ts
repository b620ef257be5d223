/** What the workers of a fleet have processed, according to their logs or to JetStream. */
import { createReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { type RecordLog, toStoredRecord } from '@windlass/testkit/streams';
import { payloadBytes, toIndex } from './fast-kinesis.ts';
import type { Delivery } from './gaps.ts';

const batchLine = /^batch (\d+) (\S+) (\d+) (\d+)$/gm;

export class Deliveries {
  readonly #shards = new Map<string, Delivery[]>();
  readonly #bytesRead = new Map<string, number>();

  /** Oldest first. */
  list(shardId: string): readonly Delivery[] {
    return (this.#shards.get(shardId) ?? []).toSorted((left, right) => left.atMs - right.atMs);
  }

  /** Reads the new lines of a counting processor. */
  async readLog(file: string): Promise<void> {
    const start = this.#bytesRead.get(file) ?? 0;
    const added = await buffer(createReadStream(file, { start }));
    const lines = added.subarray(0, added.lastIndexOf('\n') + 1);
    this.#bytesRead.set(file, start + lines.length);
    for (const [, atMs, shardId = '', first = '', bytes] of lines.toString().matchAll(batchLine)) {
      this.#add(shardId, Number(atMs), first, Number(bytes));
    }
  }

  /** Adds the records of an existing stream, until the result is disposed of. */
  async follow({ connection }: RecordLog, stream: string): Promise<Disposable> {
    const consumer = await connection.jetstream().consumers.get(stream);
    const messages = await consumer.consume({
      callback: (message) => {
        const { envelope, storedMs } = toStoredRecord(message);
        this.#add(envelope.shardId, storedMs, envelope.sequenceNumber, envelope.data.length);
      },
    });
    return { [Symbol.dispose]: () => messages.stop() };
  }

  #add(shardId: string, atMs: number, firstSequenceNumber: string, bytes: number): void {
    const from = toIndex(firstSequenceNumber);
    const deliveries = this.#shards.get(shardId) ?? [];
    deliveries.push({ atMs, from, to: from + bytes / payloadBytes });
    this.#shards.set(shardId, deliveries);
  }
}
