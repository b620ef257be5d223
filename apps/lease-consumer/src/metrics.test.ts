/** What a scrape returns after different events. */
import { createLog, createMetrics } from '@windlass/telemetry';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createConsumerMetrics } from './metrics.ts';

const shardId = 'shardId-000000000000';

beforeEach(() => void vi.useFakeTimers({ toFake: ['performance'] }));
afterEach(() => void vi.useRealTimers());

it('the lag of a shard grows while nothing is stored, and disappears with its lease', async () => {
  const { consumerMetrics, scrape } = setUpMetrics();
  consumerMetrics.observe({ kind: 'lease-taken', shardId, from: null, reason: 'unowned' });
  expect(await scrape('stream_lag_seconds')).toBeNull();
  const read = { records: 1, bytes: 1, behindMs: 2_000 };
  consumerMetrics.observe({ kind: 'processed', shardId, ...read });
  vi.advanceTimersByTime(60_000);
  consumerMetrics.observe({ kind: 'processing-failed', shardId, error: new Error('full') });
  expect(await scrape('stream_lag_seconds')).toBe(62);
  expect(await scrape('stream_seconds_since_success')).toBe(60);
  consumerMetrics.observe({ kind: 'lease-lost', shardId, reason: 'taken' });
  expect(await scrape('stream_lag_seconds')).toBeNull();
});

it('throttled requests are counted, even if the call succeeds', async () => {
  const { consumerMetrics, metrics } = setUpMetrics();
  const call = { operation: 'renew', tableName: 'app', access: 'write' } as const;
  const attempts = ['throttled', 'throttled', 'done'] as const;
  consumerMetrics.dynamodb({ ...call, outcome: 'done', attempts, durationMs: 1, units: 1 });
  const lines = (await metrics.text()).split('\n');
  const throttled = lines.find((line) => line.includes('outcome="throttled"'));
  expect(throttled).toMatch(/^windlass_dynamodb_requests_total\{.*\} 2$/);
});

it('the retention is missing until it is known, instead of 0', async () => {
  const { consumerMetrics, scrape } = setUpMetrics();
  expect(await scrape('stream_retention_seconds')).toBeNull();
  consumerMetrics.retention(86_400_000);
  expect(await scrape('stream_retention_seconds')).toBe(86_400);
});

it.each([
  { kind: 'lease-handed-over', shardId, to: 'b', reason: 'hot', durationMs: 1 },
  { kind: 'shard-finished', shardId, children: 2 },
] as const)('a shard does not look stalled after $kind', async (event) => {
  const { consumerMetrics, scrape } = setUpMetrics();
  consumerMetrics.observe({ kind: 'lease-taken', shardId, from: null, reason: 'unowned' });
  consumerMetrics.observe(event);
  expect(await scrape('stream_seconds_since_success')).toBeNull();
});

it('reports lost records, and a worker for as long as it cannot read', async () => {
  const { consumerMetrics, scrape } = setUpMetrics();
  consumerMetrics.observe({ kind: 'records-lost', shardId, reason: 'expired' });
  expect(await scrape('stream_lost_total')).toBe(1);
  consumerMetrics.observe({ kind: 'ability-changed', isAble: false, away: ['nats'], reason: '' });
  expect(await scrape('stream_worker_able')).toBe(0);
  consumerMetrics.observe({ kind: 'ability-changed', isAble: true, away: [], reason: '' });
  expect(await scrape('stream_worker_able')).toBe(1);
});

it.each([
  ['stream_invalid_aggregates_total', { kind: 'aggregate-invalid', shardId, sequenceNumber: '1' }],
  ['stream_failures_total', { kind: 'unavailable', what: `reading ${shardId}` }],
] as const)('%s counts each repeat, but only one a minute is logged', async (name, event) => {
  const { consumerMetrics, metrics, scrape, logged } = setUpMetrics();
  const counts = [0, 59_999, 1].map((passedMs) => {
    vi.advanceTimersByTime(passedMs);
    consumerMetrics.observe({ ...event, reason: 'broken' });
    return logged.length;
  });
  expect(counts).toEqual([1, 1, 2]);
  expect(await scrape(name)).toBe(3);
  expect(await metrics.text()).not.toContain(shardId);
});

function setUpMetrics() {
  const metrics = createMetrics('test');
  const logged: string[] = [];
  const destination = { write: (line: string) => void logged.push(line) };
  const log = createLog({ app: 'test', level: 'warn', format: 'json', destination });
  const consumerMetrics = createConsumerMetrics(metrics, log);
  /** Returns null if the scrape has no such line. */
  const scrape = async (name: string): Promise<number | null> => {
    const line = (await metrics.text())
      .split('\n')
      .find((each) => each.startsWith(`windlass_${name}{`));
    return line === undefined ? null : Number(line.split(' ').at(-1));
  };
  return { consumerMetrics, metrics, scrape, logged };
}
