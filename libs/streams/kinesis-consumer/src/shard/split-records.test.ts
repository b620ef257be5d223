/** How a processor gets aggregated and plain records. */
import { createHash } from 'node:crypto';
import { required } from '@windlass/base';
import type { ShardRecord } from '@windlass/kinesis';
import type { Checkpoint } from '@windlass/stream-model';
import { aggregate } from '@windlass/testkit/kpl';
import { describe, expect, it } from 'vitest';
import type { ConsumerEvent } from '../ports/index.ts';
import { splitRecords } from './split-records.ts';

const shardId = 'shardId-000000000000';
const trimHorizon: Checkpoint = { sequenceNumber: 'TRIM_HORIZON', subSequenceNumber: 0 };

function md5(bytes: Uint8Array): Uint8Array {
  return createHash('md5').update(bytes).digest();
}

function plain(sequenceNumber: string, text: string): ShardRecord {
  const data = Buffer.from(text);
  return { sequenceNumber, approximateArrivalMs: 1_000, partitionKey: 'key', data };
}

/** Creates an aggregate with one record per hash key. */
function aggregated(sequenceNumber: string, hashKeys: readonly bigint[]): ShardRecord {
  const records = hashKeys.map((hashKey, index) => ({
    partitionKey: `key-${index}`,
    explicitHashKey: `${hashKey}`,
    data: Buffer.from(`part ${index}`),
  }));
  const made = aggregate(records, md5);
  const { data } = required(made.ok ? made.value[0] : undefined, 'one aggregate');
  return { ...plain(sequenceNumber, ''), data };
}

function split(records: readonly ShardRecord[], done = trimHorizon) {
  const events: ConsumerEvent[] = [];
  const parts = [...splitRecords(shardId, records, done, (event) => events.push(event))].filter(
    (part) => part !== 'working',
  );
  const positions = parts.map(
    ({ data, sequenceNumber, subSequenceNumber }) =>
      `${sequenceNumber}/${subSequenceNumber} ${Buffer.from(data).toString()}`,
  );
  return { parts, positions, events };
}

describe('records', () => {
  it('come in order: plain records unchanged, and aggregates unpacked', () => {
    const { parts, positions, events } = split([
      plain('7', 'a'),
      aggregated('8', [1n, 2n, 3n]),
      plain('9', 'b'),
    ]);
    expect(positions).toEqual(['7/0 a', '8/0 part 0', '8/1 part 1', '8/2 part 2', '9/0 b']);
    expect(events).toEqual([]);
    expect(parts[0]).toMatchObject({
      partitionKey: 'key',
      explicitHashKey: null,
      arrivalMs: 1_000,
    });
    expect(parts[2]).toMatchObject({
      partitionKey: 'key-1',
      explicitHashKey: '2',
      arrivalMs: 1_000,
    });
    for (const part of parts) expect(part.shardId).toBe(shardId);
  });

  it('that are already processed are skipped, even within an aggregate', () => {
    const records = [plain('7', 'a'), aggregated('8', [1n, 2n, 3n]), plain('10', 'b')];
    const done = { sequenceNumber: '8', subSequenceNumber: 1 };
    expect(split(records, done).positions).toEqual(['8/2 part 2', '10/0 b']);
    // As numbers, not as text: 10 is after 9.
    expect(split(records, { sequenceNumber: '9', subSequenceNumber: 0 }).positions).toEqual([
      '10/0 b',
    ]);
  });

  it('around a damaged aggregate are kept, and the aggregate is reported, and passed on as it is', () => {
    const broken = aggregated('8', [1n, 2n]);
    const data = Buffer.from(broken.data);
    data[data.length - 1] = (data.at(-1) ?? 0) ^ 1;
    const { events, parts, positions } = split([
      plain('7', 'a'),
      { ...broken, data },
      plain('9', 'b'),
    ]);
    expect(positions[0]).toBe('7/0 a');
    expect(parts[1]?.data).toEqual(data);
    expect(positions[2]).toBe('9/0 b');
    expect(events).toEqual([
      { kind: 'aggregate-invalid', shardId, sequenceNumber: '8', reason: 'bad-digest' },
    ]);
  });

  it('are unpacked one at a time, so the first one does not wait for the rest', () => {
    const many = aggregated(
      '8',
      Array.from({ length: 2_000 }, (_, index) => BigInt(index)),
    );
    const iterator = splitRecords(shardId, [many, many], trimHorizon, () => undefined);
    expect(iterator.next().value).toMatchObject({ subSequenceNumber: 0 });
    expect(iterator.next().value).toMatchObject({ subSequenceNumber: 1 });
  });
});
