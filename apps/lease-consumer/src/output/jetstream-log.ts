/**
 * Writes the records of one shard to JetStream. Each shard has a subject, whose newest message is
 * the fence. fencedProcessor in @windlass/kinesis-consumer decides what to write.
 */
import { create, toBinary } from '@bufbuild/protobuf';
import type { Clock } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import type {
  ConsumedRecord,
  FencedLog,
  LastEntry,
  Publication,
  StoredPosition,
} from '@windlass/kinesis-consumer';
import {
  type AtomicFailure,
  type AtomicMessage,
  type BucketOptions,
  type Bus,
  fetchLastOnSubject,
  payloadBytesMax,
  publishAtomic,
  putObject,
} from '@windlass/nats';
import { KinesisRecordSchema } from '@windlass/proto/stream/v1';
import { isSequenceNumber } from '@windlass/stream-model';

export type JetstreamOutput = {
  readonly bus: Bus;
  readonly clock: Clock;
  /** Name of the Kinesis stream. */
  readonly source: string;
  /** Name of the JetStream stream. */
  readonly stream: string;
  readonly getSubject: (shardId: string) => string;
  /** The bucket for records that exceed the server's maximum message size. */
  readonly largeRecords: BucketOptions & { readonly bucket: string };
};

type OutputRecord = ConsumedRecord & { readonly generation: number };

/** Space for the headers: their names, an ID of up to 400 characters, and the batch. */
const headerBytesMax = 2_048;

export function createJetstreamLog(output: JetstreamOutput, shardId: string): FencedLog {
  const { bus, clock, source, stream, getSubject } = output;
  const subject = getSubject(shardId);
  /** IDs of records that are already in the bucket, so that retries don't store them again. */
  const uploaded = new Set<string>();
  return {
    publish: async (records, lastSequence, deadlineMs, generation) => {
      const startedMs = clock.monotonicMs();
      const messages: AtomicMessage[] = [];
      for (const consumed of records) {
        const record = { ...consumed, generation };
        const message = toMessage(source, record);
        const isLarge = message.payload.length + headerBytesMax > payloadBytesMax(bus);
        if (!isLarge) messages.push(message);
        else messages.push(await uploadLargeRecord(record, message.id));
      }
      const leftMs = deadlineMs - (clock.monotonicMs() - startedMs);
      const outcome = await publishAtomic(bus, {
        subject,
        lastSequence,
        messages,
        deadlineMs: leftMs,
      });
      if (!outcome.ok) return toPublication(outcome.error);
      uploaded.clear();
      return { kind: 'stored', lastSequence: outcome.value };
    },
    last: async (): Promise<LastEntry | null> => {
      const last = await fetchLastOnSubject(bus, stream, subject);
      if (!last.ok)
        throw new WindlassError('unavailable', `JetStream read failed (${last.error.message})`);
      if (last.value === null) return null;
      const position = parseRecordId(last.value.id, source, shardId);
      if (position !== null) return { sequence: last.value.sequence, place: position };
      throw new WindlassError('conflict', `${subject} has a message from another program`);
    },
  };

  /** Puts a large record into the bucket. Otherwise, it would block its shard forever. */
  async function uploadLargeRecord(record: OutputRecord, id: string): Promise<AtomicMessage> {
    const { bucket } = output.largeRecords;
    if (!uploaded.has(id)) {
      const put = await putObject(
        bus,
        { bucket, name: id, bytes: record.data },
        output.largeRecords,
      );
      if (!put.ok)
        throw new WindlassError(
          'unavailable',
          `NATS object store write failed (${put.error.message})`,
        );
      uploaded.add(id);
    }
    return toMessage(source, { ...record, data: new Uint8Array() }, `${bucket}/${id}`);
  }
}

/** @param object location of the data if it isn't in the record */
function toMessage(source: string, record: OutputRecord, object = ''): AtomicMessage {
  const message = create(KinesisRecordSchema, {
    stream: source,
    shardId: record.shardId,
    sequenceNumber: record.sequenceNumber,
    subSequenceNumber: record.subSequenceNumber,
    partitionKey: record.partitionKey ?? '',
    explicitHashKey: record.explicitHashKey ?? '',
    approximateArrivalMs: BigInt(Math.round(record.arrivalMs ?? 0)),
    data: record.data,
    object,
    generation: record.generation,
  });
  return {
    type: KinesisRecordSchema.typeName,
    id: recordId(source, record),
    payload: toBinary(KinesisRecordSchema, message),
  };
}

function toPublication(failure: AtomicFailure): Publication {
  switch (failure.kind) {
    case 'stale':
    case 'unknown':
      return { kind: failure.kind };
    case 'duplicate':
      return { kind: 'duplicate', error: toError(failure) };
    case 'full':
    case 'rejected':
    case 'unavailable':
      return { kind: 'failed', error: toError(failure) };
    default:
      return failure.kind satisfies never;
  }
}

function toError({ cause, kind, reason }: AtomicFailure): WindlassError {
  const code = kind === 'rejected' || kind === 'duplicate' ? 'conflict' : 'unavailable';
  const state = code === 'conflict' ? 'rejected the records' : `is ${kind}`;
  const detail = kind === 'duplicate' ? 'duplicate message ID' : reason;
  return new WindlassError(code, `JetStream ${state} (${detail})`, { cause });
}

type RecordPosition = Pick<
  OutputRecord,
  'generation' | 'sequenceNumber' | 'shardId' | 'subSequenceNumber'
>;

/**
 * The ID of a stored record: `stream:shard:sequence:subsequence`, followed by `:generation` after
 * a rewind. It prevents duplicates, and a new owner continues after the newest one on the subject.
 */
export function recordId(stream: string, record: RecordPosition): string {
  const id = `${stream}:${record.shardId}:${record.sequenceNumber}:${record.subSequenceNumber}`;
  return record.generation === 0 ? id : `${id}:${record.generation}`;
}

/** Returns null for an ID from another shard. Stream names and shard IDs contain no colon. */
export function parseRecordId(id: string, stream: string, shardId: string): StoredPosition | null {
  const [idStream, idShard, sequenceNumber = '', sub = '', generation = '0', ...rest] =
    id.split(':');
  const isOurs = idStream === stream && idShard === shardId && rest.length === 0;
  const hasNumbers = /^\d{1,9}$/.test(sub) && /^\d{1,10}$/.test(generation);
  if (!isOurs || !isSequenceNumber(sequenceNumber) || !hasNumbers) return null;
  return { sequenceNumber, subSequenceNumber: Number(sub), generation: Number(generation) };
}
