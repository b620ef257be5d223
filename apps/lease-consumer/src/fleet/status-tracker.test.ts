import { expect, it } from 'vitest';
import { StatusTracker } from './status-tracker.ts';

const shardId = 'shardId-000000000000';
const taken = { kind: 'lease-taken', shardId, from: 'dead', reason: 'expired' } as const;
const surveyAt = (readMs: number, owner: string | null = 'self') => ({
  readMs,
  shards: [{ shardId, owner }],
});

it('the lag of a stuck shard grows, and is compared with that of 5 minutes ago', () => {
  const tracker = new StatusTracker('self', 10_000);
  tracker.observe(taken, 0);
  tracker.observe({ kind: 'processed', shardId, records: 1, bytes: 1, behindMs: 2_000 }, 0);
  tracker.observe({ kind: 'processing-failed', shardId, error: new Error('full') }, 0);
  const shardAt = (ms: number) => tracker.status(surveyAt(ms), ms).shards?.[0];
  expect(shardAt(0)).not.toHaveProperty('lagBeforeSeconds');
  for (let ms = 0; ms < 600_000; ms += 5_000) shardAt(ms);
  expect(shardAt(600_000)).toMatchObject({
    lagSeconds: 602,
    lagBeforeSeconds: 302,
    sinceSuccessSeconds: 600,
    error: 'full',
  });
});

it('keeps the last 20 moves, and does not count a shutdown as a lost lease', () => {
  const tracker = new StatusTracker('self', 10_000);
  const lost = { kind: 'lease-lost', shardId, reason: 'late' } as const;
  for (let count = 0; count < 30; count += 1) tracker.observe(taken, 0);
  tracker.observe({ ...taken, reason: 'adopted' }, 0);
  tracker.observe(lost, 1_000);
  tracker.stopping();
  tracker.observe(lost, 1_000);
  const { moveCount, moves = [] } = tracker.status(null, 3_000);
  expect([moveCount, moves.length]).toEqual([32, 20]);
  expect(moves.slice(-3)).toMatchObject([
    { from: 'dead', to: 'self', reason: 'expired', ageSeconds: 3 },
    { from: 'self', to: '', isLost: true },
    { isLost: false },
  ]);
});

it('a shard is unread without an owner, or if this worker owns it but does not read it', () => {
  const tracker = new StatusTracker('self', 10_000);
  const unreadAt = (ms: number, owner: string | null) =>
    tracker.status(surveyAt(ms, owner), ms).fleet?.unread;
  expect(unreadAt(0, 'other')).toEqual([]);
  expect(unreadAt(5_000, null)).toEqual([{ shardId, unreadSeconds: 0 }]);
  expect(unreadAt(9_000, 'self')).toEqual([{ shardId, unreadSeconds: 4 }]);
  tracker.observe(taken, 9_000);
  expect(unreadAt(9_000, 'self')).toEqual([]);
});

it("reports why it can't read, but ignores a single failed request", () => {
  const tracker = new StatusTracker('self', 10_000);
  tracker.observe({ kind: 'unavailable', what: 'shards', reason: 'no such stream' }, 0);
  expect(tracker.status(null, 0).error).toBe('no such stream');
  tracker.observe({ kind: 'unavailable', what: 'tables', reason: 'access denied' }, 0);
  expect(tracker.status(surveyAt(0), 1_000).error).toBe('');
  expect(tracker.status(surveyAt(0), 20_000)).toMatchObject({
    error: 'access denied',
    errorSeconds: 10,
  });
  tracker.failed(new Error('a table was deleted'));
  tracker.stopping();
  expect(tracker.status(surveyAt(0), 21_000).error).toBe('a table was deleted');
});

it('reports why records cannot be read, at the start and later', () => {
  const tracker = new StatusTracker('self', 10_000);
  const reason = 'cannot read records (KMSDisabledException)';
  tracker.observe({ kind: 'ability-changed', isAble: false, away: ['records'], reason }, 0);
  expect(tracker.status(null, 0).error).toBe(reason);
  expect(tracker.status(surveyAt(0), 0).error).toBe(reason);
});
