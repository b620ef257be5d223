/** Collects the records that KCL workers have written to files, and our workers to JetStream. */
import { closeSync, fstatSync, openSync, readdirSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { recordStreamName } from '@windlass/nats';
import { streamMessages, toStoredRecord } from '@windlass/testkit/streams';
import { connect, type NatsConnection } from 'nats';
import { parsePayload } from '../producer/payload.ts';
import { producedRecords, recordName } from '../producer/produced-records.ts';
import type { Delivery } from './checks.ts';
import { subjectPrefix, type WorkerOptions } from './processes.ts';

const pollMs = 200;

export type Deliveries = {
  /** At most 200 ms behind. */
  readonly all: () => readonly Delivery[];
  readonly close: () => Promise<void>;
};

export async function collectDeliveries(options: WorkerOptions): Promise<Deliveries> {
  const { application, endpoints, folder, stream } = options;
  const connection = await connect({ servers: endpoints.natsUrl, name: 'kcl-proof' });
  const name = recordStreamName(subjectPrefix, application, stream);
  const deliveries: Delivery[] = [];
  const over = new AbortController();
  const files = followFiles(folder, deliveries, over.signal);
  const stored = followStream(connection, name, deliveries, over.signal);
  return {
    all: () => deliveries,
    close: async () => {
      over.abort();
      await Promise.all([files, stored]);
      await connection.close();
    },
  };
}

async function followStream(
  connection: NatsConnection,
  name: string,
  deliveries: Delivery[],
  signal: AbortSignal,
): Promise<void> {
  const manager = await connection.jetstreamManager();
  for (;;) {
    if (signal.aborted) return;
    try {
      await manager.streams.info(name);
      break;
    } catch {
      // Our workers create the stream when they first start.
      await sleep(pollMs);
    }
  }
  for await (const message of streamMessages(connection, name, { signal })) {
    for (const record of producedRecords([toStoredRecord(message)])) {
      deliveries.push({ ...record, by: 'windlass', atMs: record.storedMs });
    }
  }
}

/** Reads the new lines of each KCL worker's file. Incomplete lines are read later. */
async function followFiles(
  folder: string,
  deliveries: Delivery[],
  signal: AbortSignal,
): Promise<void> {
  const positions = new Map<string, { offset: number; rest: string }>();
  while (!signal.aborted) {
    for (const file of readdirSync(folder).filter((each) => each.endsWith('.jsonl'))) {
      const at = positions.get(file) ?? { offset: 0, rest: '' };
      const added = readFrom(join(folder, file), at.offset);
      const lines = `${at.rest}${added.toString('utf8')}`.split('\n');
      positions.set(file, { offset: at.offset + added.length, rest: lines.pop() ?? '' });
      for (const line of lines) takeLine(line, deliveries);
    }
    await sleep(pollMs);
  }
}

function readFrom(file: string, offset: number): Buffer {
  const handle = openSync(file, 'r');
  try {
    const buffer = Buffer.alloc(fstatSync(handle).size - offset);
    readSync(handle, buffer, 0, buffer.length, offset);
    return buffer;
  } finally {
    closeSync(handle);
  }
}

/** The format of java/worker/RecordFile.java. */
type FileLine =
  | { readonly atMs: number; readonly event: string; readonly about: string }
  | {
      readonly atMs: number;
      readonly shard: string;
      readonly sequence: string;
      readonly sub: number;
      readonly data: string;
    };

function takeLine(text: string, deliveries: Delivery[]): void {
  const line: FileLine = JSON.parse(text);
  // Events are only for people who read the file.
  if ('event' in line) return;
  const payload = parsePayload(Buffer.from(line.data, 'base64'));
  if (payload === null) return;
  deliveries.push({
    by: 'kcl',
    atMs: line.atMs,
    shardId: line.shard,
    sequenceNumber: line.sequence,
    subSequenceNumber: line.sub,
    name: recordName(payload),
  });
}
