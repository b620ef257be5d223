/** Converts the IDs of stored records in both directions. */
import { describe, expect, it } from 'vitest';
import { parseRecordId, recordId } from './jetstream-log.ts';

const stream = 'orders.eu-1';
const shardId = 'shardId-000000000042';
const sequenceNumber = '49680433608463726306545069462817352141943039595198283794';

describe('a record ID', () => {
  it.each([0, 1, 1_749_999])(
    'has the position of record %i of an aggregate',
    (subSequenceNumber) => {
      const id = recordId(stream, { shardId, sequenceNumber, subSequenceNumber, generation: 0 });
      expect(id).toBe(`${stream}:${shardId}:${sequenceNumber}:${subSequenceNumber}`);
      expect(parseRecordId(id, stream, shardId)).toEqual({
        sequenceNumber,
        subSequenceNumber,
        generation: 0,
      });
    },
  );

  it('ends with the generation after a rewind', () => {
    const position = { sequenceNumber, subSequenceNumber: 3, generation: 1_798_797_600 };
    const id = recordId(stream, { shardId, ...position });
    expect(id).toBe(`${stream}:${shardId}:${sequenceNumber}:3:1798797600`);
    expect(parseRecordId(id, stream, shardId)).toEqual(position);
  });

  it.each([
    ['of another stream', `orders:${shardId}:${sequenceNumber}:0`],
    ['of another shard', `${stream}:shardId-000000000043:${sequenceNumber}:0`],
    ['with a sentinel for a number', `${stream}:${shardId}:TRIM_HORIZON:0`],
    ['without its last part', `${stream}:${shardId}:${sequenceNumber}`],
    ['with one part too many', `${stream}:${shardId}:${sequenceNumber}:0:1:0`],
    ['with an empty generation', `${stream}:${shardId}:${sequenceNumber}:0:`],
    ['with a negative sub-sequence number', `${stream}:${shardId}:${sequenceNumber}:-1`],
    ['with an empty sub-sequence number', `${stream}:${shardId}:${sequenceNumber}:`],
    [
      'with a sub-sequence number that is not an integer',
      `${stream}:${shardId}:${sequenceNumber}:1e3`,
    ],
    ['that is empty', ''],
  ])("%s isn't a position in this shard", (_, id) => {
    expect(parseRecordId(id, stream, shardId)).toBeNull();
  });
});
