/**
 * Stands in for Kinesis when a backlog is drained. It has a fixed number of records and shards, and
 * responds as fast as a consumer can read. kinesis-local takes a third of a second of CPU time per
 * megabyte, so it would be the bottleneck. It only supports the operations that readers need.
 * Prints its address.
 *
 * All shards have the same numbered records, each with its own text. The response to GetRecords is
 * a slice of bytes that were prepared before.
 */
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { text as readText } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import { hashKeyMax } from '@windlass/stream-model';
import { encodePayload } from '@windlass/tool-streams';

const { values } = parseArgs({
  options: {
    shards: { type: 'string', default: '30' },
    records: { type: 'string', default: '1000000' },
    bytes: { type: 'string', default: '200' },
  },
});
const shardsCount = Number(values.shards);
const recordsPerShard = Number(values.records) / shardsCount;
const firstSequenceNumber = 10n ** 55n;
const madeMs = Date.now();
const comma = 1;
/** Long, because a busy reader comes back on the same connection. */
const idleConnectionMs = 600_000;

/** Start of each record in `text`, and the end of the last one. */
const offsets: number[] = [0];
const text = Buffer.concat(
  Array.from({ length: recordsPerShard }, (_, index) => {
    const json = Buffer.from(`${formatRecord(index)},`);
    offsets.push((offsets.at(-1) ?? 0) + json.length);
    return json;
  }),
);

function formatRecord(index: number): string {
  const key = `key-${index % 2_000}`;
  const payload = { runId: 'backlog', key, number: index, madeMs };
  return JSON.stringify({
    SequenceNumber: toSequenceNumber(index),
    ApproximateArrivalTimestamp: madeMs / 1_000,
    Data: Buffer.from(encodePayload(payload, Number(values.bytes))).toString('base64'),
    PartitionKey: key,
  });
}

function toSequenceNumber(index: number): string {
  return String(firstSequenceNumber + BigInt(index));
}

type Request = {
  readonly ShardId?: string;
  readonly ShardIteratorType?: string;
  readonly StartingSequenceNumber?: string;
  readonly ShardIterator?: string;
  readonly Limit?: number;
};

const server = createServer((request, response) => {
  void respond(request, response);
});
server.keepAliveTimeout = idleConnectionMs;
server.listen(0, '127.0.0.1', () => {
  const address = server.address();
  if (typeof address === 'object') console.log(`http://127.0.0.1:${address?.port}`);
});

async function respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const action = String(request.headers['x-amz-target']).split('.').at(-1) ?? '';
  const parts = buildResponse(action, JSON.parse((await readText(request)) || '{}'));
  response.writeHead(parts === null ? 400 : 200, {
    'content-type': 'application/x-amz-json-1.1',
    'content-length': (parts ?? []).reduce((sum, part) => sum + part.length, 0),
  });
  for (const part of parts ?? []) response.write(part);
  response.end();
}

/** Null for an operation that readers don't need. */
function buildResponse(action: string, body: Request): readonly Buffer[] | null {
  switch (action) {
    case 'GetRecords':
      return buildRecords(Number(body.ShardIterator), body.Limit ?? 10_000);
    case 'GetShardIterator':
      return [toJson({ ShardIterator: String(getStartIndex(body)) })];
    case 'ListShards':
      return [toJson({ Shards: listShards() })];
    case 'DescribeStreamSummary':
      return [toJson({ StreamDescriptionSummary: describeStream() })];
    default:
      return null;
  }
}

function buildRecords(from: number, limit: number): readonly Buffer[] {
  const to = Math.min(recordsPerShard, from + limit);
  const slice = text.subarray(offsets[from] ?? 0, Math.max(0, (offsets[to] ?? 0) - comma));
  const MillisBehindLatest = to === recordsPerShard ? 0 : Date.now() - madeMs;
  const rest = toJson({ NextShardIterator: String(to), MillisBehindLatest });
  const all = from === to ? Buffer.alloc(0) : slice;
  return [Buffer.from('{"Records":['), all, Buffer.from('],'), rest.subarray(1)];
}

function getStartIndex({ ShardIteratorType, StartingSequenceNumber = '0' }: Request): number {
  if (ShardIteratorType === 'TRIM_HORIZON') return 0;
  const at = Number(BigInt(StartingSequenceNumber) - firstSequenceNumber);
  return ShardIteratorType === 'AFTER_SEQUENCE_NUMBER' ? at + 1 : at;
}

function listShards() {
  const width = (hashKeyMax + 1n) / BigInt(shardsCount);
  return Array.from({ length: shardsCount }, (_, index) => {
    const start = width * BigInt(index);
    const end = index + 1 === shardsCount ? hashKeyMax : start + width - 1n;
    return {
      ShardId: `shardId-${String(index).padStart(12, '0')}`,
      HashKeyRange: { StartingHashKey: String(start), EndingHashKey: String(end) },
      SequenceNumberRange: { StartingSequenceNumber: String(firstSequenceNumber - 1n) },
    };
  });
}

function describeStream() {
  return {
    StreamName: 'backlog',
    StreamARN: 'arn:aws:kinesis:us-east-1:000000000000:stream/backlog',
    StreamStatus: 'ACTIVE',
    RetentionPeriodHours: 24,
    StreamCreationTimestamp: madeMs / 1_000,
    EnhancedMonitoring: [],
    OpenShardCount: shardsCount,
  };
}

function toJson(value: object): Buffer {
  return Buffer.from(JSON.stringify(value));
}
