/**
 * The lower limit for `leases`. It reads every shard in a loop of GetRecords, and writes the
 * records to JetStream in atomic batches. It uses the same SDK, messages, IDs and batch sizes as
 * the consumer, but no leases, fencing, checkpoints or retries. Exits when all records are stored.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import {
  GetRecordsCommand,
  GetShardIteratorCommand,
  type _Record as KinesisRecordRead,
} from '@aws-sdk/client-kinesis';
import { create, toBinary } from '@bufbuild/protobuf';
import { newUuid } from '@windlass/base';
import { connectKinesis, streamDirectory } from '@windlass/kinesis';
import { KinesisRecordSchema } from '@windlass/proto/stream/v1';
import { connect, headers as emptyHeaders } from 'nats';

const { values } = parseArgs({
  options: {
    stream: { type: 'string', default: '' },
    nats: { type: 'string', default: '' },
    subject: { type: 'string', default: '' },
    records: { type: 'string', default: '0' },
  },
});
const recordsPerBatchMax = 1_000;
const recordsPerCallMax = 10_000;
const emptyPauseMs = 200;
const requestTimeoutMs = 30_000;
const listDeadlineMs = 30_000;

const kinesis = connectKinesis();
const nats = await connect({ servers: values.nats, name: 'plain-loop' });
const expected = Number(values.records);
let stored = 0;

const directory = streamDirectory(kinesis, { streamName: values.stream });
const listed = await directory.listShards({
  deadlineMs: listDeadlineMs,
  signal: AbortSignal.timeout(listDeadlineMs),
});
if (!listed.ok) throw new Error(listed.error.message);
await Promise.all(listed.value.map(({ shardId }) => readShard(shardId)));
await nats.close();
kinesis.close();

async function readShard(shardId: string): Promise<void> {
  const at = { StreamName: values.stream, ShardId: shardId } as const;
  const first = new GetShardIteratorCommand({ ...at, ShardIteratorType: 'TRIM_HORIZON' });
  let iterator = (await kinesis.client.send(first)).ShardIterator;
  while (iterator !== undefined && stored < expected) {
    const command = new GetRecordsCommand({ ShardIterator: iterator, Limit: recordsPerCallMax });
    const { NextShardIterator, Records = [] } = await kinesis.client.send(command);
    iterator = NextShardIterator;
    for (let from = 0; from < Records.length; from += recordsPerBatchMax) {
      await publish(shardId, Records.slice(from, from + recordsPerBatchMax));
    }
    stored += Records.length;
    if (Records.length === 0) await sleep(emptyPauseMs);
  }
}

async function publish(shardId: string, records: readonly KinesisRecordRead[]): Promise<void> {
  const subject = `${values.subject}.${shardId}`;
  const batchId = newUuid();
  for (const [index, record] of records.entries()) {
    const { payload, headers } = toMessage(shardId, record);
    headers.set('Nats-Batch-Id', batchId);
    headers.set('Nats-Batch-Sequence', String(index + 1));
    if (index + 1 < records.length) {
      nats.publish(subject, payload, { headers });
      continue;
    }
    headers.set('Nats-Batch-Commit', '1');
    const response = await nats.request(subject, payload, { headers, timeout: requestTimeoutMs });
    if (response.string().includes('"error"')) throw new Error(`${subject}: ${response.string()}`);
  }
}

function toMessage(shardId: string, record: KinesisRecordRead) {
  const { ApproximateArrivalTimestamp, Data, PartitionKey, SequenceNumber = '' } = record;
  const message = create(KinesisRecordSchema, {
    stream: values.stream,
    shardId,
    sequenceNumber: SequenceNumber,
    subSequenceNumber: 0,
    partitionKey: PartitionKey ?? '',
    explicitHashKey: '',
    approximateArrivalMs: BigInt(ApproximateArrivalTimestamp?.getTime() ?? 0),
    data: Data ?? new Uint8Array(),
  });
  const headers = emptyHeaders();
  headers.set('Windlass-Type', KinesisRecordSchema.typeName);
  headers.set('Content-Type', 'application/protobuf');
  headers.set('Nats-Msg-Id', `${values.stream}:${shardId}:${SequenceNumber}:0`);
  return { payload: toBinary(KinesisRecordSchema, message), headers };
}
