import { afterAll, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { must } from '../testing/change-shards.ts';
import { type Harness, startHarness, wait } from '../testing/harness.ts';
import { streamDirectory } from './stream-directory.ts';

let harness: Harness;

vi.setConfig({ testTimeout: 300_000 });

beforeAll(async () => {
  harness = await startHarness();
});

afterAll(() => harness.drop());

beforeEach(() => harness.proxy.setRule(() => null));

it('returns the shards of all pages, sorted, with one call per page', async () => {
  const { streamName } = await harness.createStream(30);
  const directory = streamDirectory(harness.proxied, { streamName, pageSize: 7 });
  const callsBefore = harness.proxy.calls.length;
  const shards = must(await directory.listShards(wait));
  expect(shards.map(({ shardId }) => shardId)).toEqual(
    Array.from({ length: 30 }, (_, index) => `shardId-${String(index).padStart(12, '0')}`),
  );
  expect(shards[0]).toMatchObject({ startingHashKey: '0', parentShardId: null });
  expect(shards.at(-1)).toMatchObject({ endingHashKey: (2n ** 128n - 1n).toString() });
  expect(shards.every(({ endingSequenceNumber }) => endingSequenceNumber === null)).toBe(true);
  expect(harness.proxy.calls.length - callsBefore).toBe(5);
});

it('creates a missing stream, and does not change an existing one', async () => {
  const directory = streamDirectory(harness.direct, { streamName: 'ensured' });
  must(await directory.ensure(3, wait));
  must(await directory.ensure(5, wait));
  expect(must(await directory.whenActive(wait)).openShardCount).toBe(3);
});

it('restarts the listing when a page token has expired', async () => {
  const { streamName } = await harness.createStream(10);
  const directory = streamDirectory(harness.proxied, { streamName, pageSize: 4 });
  let expired = 0;
  harness.proxy.setRule((action, body) => {
    if (action !== 'ListShards' || body['NextToken'] === undefined || expired > 0) return null;
    expired += 1;
    return { kind: 'reject', status: 400, exception: 'ExpiredNextTokenException' };
  });
  expect(must(await directory.listShards(wait))).toHaveLength(10);
  expect(expired).toBe(1);
});

it('retries while it is throttled, and reports the throttling at the deadline', async () => {
  const { streamName } = await harness.createStream(1);
  const directory = streamDirectory(harness.proxied, { streamName });
  let rejections = 0;
  const rejection = { kind: 'reject', status: 400, exception: 'LimitExceededException' } as const;
  harness.proxy.setRule(() => {
    rejections += 1;
    return rejections > 3 ? null : rejection;
  });
  expect(must(await directory.listShards(wait))).toHaveLength(1);
  expect(rejections).toBe(4);
  harness.proxy.setRule(() => rejection);
  // Every call is throttled, so only the deadline ends this.
  const failed = await directory.listShards({ ...wait, deadlineMs: 500 });
  expect(failed).toMatchObject({ ok: false, error: { kind: 'deadline' } });
});

it('reports a missing stream immediately', async () => {
  const directory = streamDirectory(harness.direct, { streamName: 'never-made' });
  expect(await directory.whenActive(wait)).toMatchObject({
    ok: false,
    error: { kind: 'not-found' },
  });
});
