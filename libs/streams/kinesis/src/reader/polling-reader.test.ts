/** Responses that the stand-in for Kinesis never sends. */
import { KinesisClient } from '@aws-sdk/client-kinesis';
import { required } from '@windlass/base';
import { expect, it } from 'vitest';
import { streamDirectory } from '../directory/stream-directory.ts';
import { pollingSource } from './polling-reader.ts';
import type { Position } from './types.ts';

const { signal } = new AbortController();
const checkpoint = { kind: 'at-sequence', sequenceNumber: '42' } as const;
const iterator = { ShardIterator: 'first' };

it('keeps its position after an unrelated error', async () => {
  const blocked = Object.assign(new Error('blocked'), { $metadata: { httpStatusCode: 403 } });
  const { inputs, reader } = createReader(checkpoint, [
    blocked,
    iterator,
    { Records: [], NextShardIterator: 'b' },
  ]);
  expect(await reader.next(signal)).toMatchObject({
    kind: 'failed',
    failure: { kind: 'rejected' },
  });
  expect(await reader.next(signal)).toMatchObject({ kind: 'records' });
  expect(inputs[1]).toMatchObject({ StartingSequenceNumber: '42' });
});

it('does not treat an incomplete response as the end of the shard', async () => {
  const { inputs, reader } = createReader(checkpoint, [
    iterator,
    { Records: [] },
    { Records: [], NextShardIterator: 'second' },
  ]);
  expect(await reader.next(signal)).toMatchObject({ kind: 'records', isEnd: false });
  expect(inputs.slice(1)).toMatchObject([{ ShardIterator: 'first' }, { ShardIterator: 'first' }]);
});

/** A reader that gets these responses, and doesn't wait between its calls. */
function createReader(from: Position, responses: readonly object[]) {
  const left = [...responses];
  const inputs: object[] = [];
  const client = Object.assign(new KinesisClient({ region: 'eu-west-1' }), {
    send: ({ input }: { readonly input: object }) => {
      inputs.push(input);
      const response = required(left.shift(), 'a response for each call');
      return response instanceof Error ? Promise.reject(response) : Promise.resolve(response);
    },
  });
  let nowMs = 0;
  const timing = {
    clock: { nowMs: () => nowMs, monotonicMs: () => nowMs },
    random: { next: () => 0 },
    sleep: (ms: number) => {
      nowMs += ms;
      return Promise.resolve();
    },
  };
  const connection = { client, serviceMs: () => nowMs, close: () => undefined };
  const directory = streamDirectory(connection, { streamName: 'orders' });
  const source = pollingSource(connection, directory, { timing });
  return { inputs, reader: source.open({ shardId: 'shardId-000000000000', from }) };
}
