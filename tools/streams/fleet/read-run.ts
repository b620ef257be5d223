import { streamMessages, toStoredRecord } from '@windlass/testkit/streams';
import type { NatsConnection } from 'nats';
import { type ProducedRecord, producedRecords } from '../producer/produced-records.ts';

export type RunOptions = {
  readonly connection: NatsConnection;
  /** The JetStream stream of the application. */
  readonly stream: string;
  readonly fromSequence: number;
  /** Names of all records. Their number isn't enough, because the producer may repeat some. */
  readonly written: readonly string[];
  readonly deadlineMs: number;
};

/** Reads until all records have arrived and nothing is pending, or until the deadline. */
export async function readRun(options: RunOptions): Promise<readonly ProducedRecord[]> {
  const { connection, deadlineMs, fromSequence, stream, written } = options;
  const missing = new Set(written);
  const stored: ProducedRecord[] = [];
  const signal = AbortSignal.timeout(deadlineMs);
  for await (const message of streamMessages(connection, stream, { fromSequence, signal })) {
    for (const record of producedRecords([toStoredRecord(message)])) {
      stored.push(record);
      missing.delete(record.name);
    }
    if (missing.size === 0 && message.info.pending === 0) break;
  }
  return stored;
}
