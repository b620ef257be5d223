import { required } from '@windlass/base';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { mergeShards, must, splitShard } from './change-shards.ts';
import { type Harness, startHarness, wait } from './harness.ts';

let harness: Harness;

beforeAll(async () => {
  harness = await startHarness();
});
afterAll(() => harness.drop());
vi.setConfig({ testTimeout: 300_000 });

it('splits and merges shards', async () => {
  const directory = await harness.createStream(1);
  const stream = { connection: harness.direct, directory };
  const { shardId } = required(must(await directory.listShards(wait))[0], 'a shard');
  expect(must(await splitShard(stream, shardId, wait)).openShardCount).toBe(2);
  const shards = must(await directory.listShards(wait));
  const children = shards.filter(({ parentShardId }) => parentShardId === shardId);
  const [left, right] = [required(children[0], 'a child'), required(children[1], 'two children')];
  expect(BigInt(left.endingHashKey) + 1n).toBe(BigInt(right.startingHashKey));
  const merged = await mergeShards(stream, left.shardId, right.shardId, wait);
  expect(must(merged).openShardCount).toBe(1);
  expect(await splitShard(stream, 'shardId-000000000099', wait)).toMatchObject({
    ok: false,
    error: { kind: 'not-found' },
  });
});
