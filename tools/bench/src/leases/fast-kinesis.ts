/**
 * Stands in for Kinesis in benchmarks, where kinesis-local would be the bottleneck. Tests keep
 * kinesis-local, because we didn't write it.
 *
 * It serves one stream to polling readers, in JSON and in CBOR. All shards have the same records,
 * which are encoded only once. A reader that exceeds a shard's throughput waits, instead of
 * getting an error.
 */
import { EventEmitter, once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { hashKeyMax } from '@windlass/stream-model';
import { breakCode, decodeCbor, encodeCbor, openList } from './cbor.ts';

export const streamName = 'bench';
export const payloadBytes = 200;

const payload = Buffer.alloc(payloadBytes, 'windlass');
/** As long as real ones. */
const firstSequenceNumber = 10n ** 55n;
/** The limits of Kinesis. */
const shardBytesPerSecondMax = 2 * 2 ** 20;
const recordsPerCallMax = 10_000;
/** Well below KCL's timeout of 30 s. */
const holdMsMax = 15_000;
const produceEveryMs = 100;
/** Long, so that no connection is closed while a reader reuses it. */
const idleConnectionMs = 600_000;

type Format = 'json' | 'cbor';
type EncodedRecord = Readonly<Record<Format, Buffer>> & { readonly arrivalMs: number };
type Input = {
  readonly ShardId?: string;
  readonly ShardIteratorType?: string;
  readonly StartingSequenceNumber?: string;
  /** In seconds. Only our workers send it. */
  readonly Timestamp?: number;
  readonly ShardIterator?: string;
  readonly Limit?: number;
};

/** The position of a record in its shard, from 0. */
export function toIndex(sequenceNumber: string): number {
  return Number(BigInt(sequenceNumber) - firstSequenceNumber);
}

export class FastKinesis implements Disposable {
  readonly shardIds: readonly string[];
  /** If set, a read at the end of a shard waits for records, so an idle reader uses no CPU. */
  holdsEmptyReads = false;
  readonly #events = new EventEmitter().setMaxListeners(0);
  readonly #createdAt = new Date();
  readonly #records: EncodedRecord[] = [];
  /** When each shard may be read again. */
  readonly #readableMs = new Map<string, number>();
  readonly #server = createServer(
    { keepAliveTimeout: idleConnectionMs },
    (request, response) => void this.#respond(request, response),
  );
  #producer: NodeJS.Timeout | undefined;

  constructor(shards: number) {
    const toId = (index: number) => `shardId-${String(index).padStart(12, '0')}`;
    this.shardIds = Array.from({ length: shards }, (_, index) => toId(index));
  }

  /** Resolves with the URL. */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  get recordsPerShard(): number {
    return this.#records.length;
  }

  /** @returns the number of new records, which is rounded up to a multiple of the shards */
  append(records: number): number {
    const perShard = Math.ceil(records / this.shardIds.length);
    const arrivalMs = Date.now();
    for (let added = 0; added < perShard; added += 1) {
      this.#records.push(encodeRecord(this.#records.length, arrivalMs));
    }
    this.#events.emit('append');
    return perShard * this.shardIds.length;
  }

  /** Keeps appending records. */
  produce(ratePerSecond: number): void {
    const records = (ratePerSecond * produceEveryMs) / 1_000;
    this.#producer = setInterval(() => this.append(records), produceEveryMs);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#producer);
    this.#server.close().closeAllConnections();
  }

  async #respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const format = request.headers['content-type']?.includes('cbor') ? 'cbor' : 'json';
    const action = String(request.headers['x-amz-target']).split('.').at(-1) ?? '';
    response.setHeader('content-type', `application/x-amz-${format}-1.1`);
    try {
      const body = await buffer(request);
      const input: Input = format === 'cbor' ? decodeCbor(body) : JSON.parse(body.toString());
      if (action === 'GetRecords') response.end(await this.#getRecords(input, format));
      else response.end(encode(this.#describe(action, input), format));
    } catch (error) {
      console.error(`${action} failed in the stand-in for Kinesis: ${String(error)}`);
      response.writeHead(500).end();
    }
  }

  #describe(action: string, input: Input): object {
    switch (action) {
      case 'GetShardIterator':
        return { ShardIterator: `${input.ShardId}:${this.#findStart(input)}` };
      case 'ListShards':
        return { Shards: this.shardIds.map(describeShard) };
      case 'DescribeStreamSummary':
        return {
          StreamDescriptionSummary: {
            StreamName: streamName,
            StreamARN: `arn:aws:kinesis:us-east-1:000000000000:stream/${streamName}`,
            StreamStatus: 'ACTIVE',
            RetentionPeriodHours: 24,
            StreamCreationTimestamp: this.#createdAt,
            OpenShardCount: this.shardIds.length,
          },
        };
      default:
        throw new Error('the action is not supported');
    }
  }

  #findStart({ ShardIteratorType, StartingSequenceNumber = '', Timestamp = 0 }: Input): number {
    switch (ShardIteratorType) {
      case 'TRIM_HORIZON':
        return 0;
      case 'LATEST':
        return this.#records.length;
      case 'AT_TIMESTAMP':
        return this.#records.findLastIndex(({ arrivalMs }) => arrivalMs < Timestamp * 1_000) + 1;
      case 'AT_SEQUENCE_NUMBER':
        return toIndex(StartingSequenceNumber);
      case 'AFTER_SEQUENCE_NUMBER':
        return toIndex(StartingSequenceNumber) + 1;
      default:
        throw new Error(`${ShardIteratorType} is not supported`);
    }
  }

  async #getRecords(input: Input, format: Format): Promise<Buffer> {
    const { ShardIterator = '', Limit = recordsPerCallMax } = input;
    const [shardId = '', from] = ShardIterator.split(':');
    if (this.holdsEmptyReads && Number(from) === this.#records.length) {
      const signal = AbortSignal.timeout(holdMsMax);
      await Promise.allSettled([once(this.#events, 'append', { signal })]);
    }
    const waitMs = (this.#readableMs.get(shardId) ?? 0) - Date.now();
    if (waitMs > 0) await sleep(waitMs);
    const nowMs = Date.now();
    const records = this.#records.slice(Number(from), Number(from) + Limit);
    const busyMs = (records.length * payloadBytes * 1_000) / shardBytesPerSecondMax;
    this.#readableMs.set(shardId, nowMs + busyMs);
    const next = Number(from) + records.length;
    const fields = {
      NextShardIterator: `${shardId}:${next}`,
      MillisBehindLatest: nowMs - (this.#records[next]?.arrivalMs ?? nowMs),
    };
    return encodePage(fields, records, format);
  }
}

function describeShard(ShardId: string, index: number, all: readonly string[]): object {
  const getStart = (at: number) => ((hashKeyMax + 1n) * BigInt(at)) / BigInt(all.length);
  return {
    ShardId,
    HashKeyRange: {
      StartingHashKey: String(getStart(index)),
      EndingHashKey: String(getStart(index + 1) - 1n),
    },
    SequenceNumberRange: { StartingSequenceNumber: String(firstSequenceNumber) },
  };
}

/** The JSON starts with a comma. */
function encodeRecord(index: number, arrivalMs: number): EncodedRecord {
  const keys = {
    SequenceNumber: String(firstSequenceNumber + BigInt(index)),
    PartitionKey: `key-${index % 2_000}`,
  };
  const Data = payload.toString('base64');
  const json = JSON.stringify({ ApproximateArrivalTimestamp: arrivalMs / 1_000, Data, ...keys });
  const cbor = encodeCbor({ ApproximateArrivalTimestamp: arrivalMs, Data: payload, ...keys });
  return { arrivalMs, json: Buffer.from(`,${json}`), cbor };
}

/** Encodes a page that ends with an empty list, and puts the records there. */
function encodePage(fields: object, records: readonly EncodedRecord[], format: Format): Buffer {
  const empty = encode({ ...fields, Records: [] }, format);
  if (format === 'cbor') {
    const list = [Buffer.of(openList), ...records.map(({ cbor }) => cbor), Buffer.of(breakCode)];
    return Buffer.concat([empty.subarray(0, -1), ...list]);
  }
  const items = records.map(({ json }, index) => (index === 0 ? json.subarray(1) : json));
  return Buffer.concat([empty.subarray(0, -2), ...items, empty.subarray(-2)]);
}

function encode(output: object, format: Format): Buffer {
  if (format === 'cbor') return encodeCbor(output);
  const withSeconds = (name: string, value: string) =>
    name.endsWith('Timestamp') ? Date.parse(value) / 1_000 : value;
  return Buffer.from(JSON.stringify(output, withSeconds));
}
