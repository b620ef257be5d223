import { type WorkQueue, wakeMissingMax } from '@windlass/nats';
import { afterEach, expect, it, vi } from 'vitest';
import { createSweepRound } from './sweep.ts';

afterEach(() => {
  vi.useRealTimers();
});

const retry = { key: 'retry', namespace: 'blog' };

function createSweeper(backlog: number, published = 0) {
  vi.useFakeTimers({ toFake: ['performance'] });
  const older = Array.from({ length: backlog - 1 }, () => ({ key: 'web', namespace: 'shop' }));
  const counts = { fullSweeps: 0, retries: 0 };
  const findDue = async (withinMs?: number) => {
    if (withinMs !== undefined) return [retry];
    counts.fullSweeps += 1;
    return [...older, retry];
  };
  const wakeMissing = vi.fn<WorkQueue['wakeMissing']>(async (due) => {
    if (due.includes(retry)) counts.retries += 1;
    return published;
  });
  const stores = { revisions: { findDue }, databases: { findDue } };
  const queues = { revisions: { wakeMissing }, databases: { wakeMissing } };
  const log = { debug: () => undefined };
  const round = createSweepRound({ ...stores, queues, log }, 'revisions');
  const run = async (seconds: number) => {
    for (let second = 0; second < seconds; second += 1) {
      await round(new AbortController().signal).catch(() => false);
      vi.advanceTimersByTime(1_000);
    }
  };
  return { counts, wakeMissing, run };
}

it.each([
  { backlog: 300, published: 0, fullSweeps: 60 },
  { backlog: 1_000, published: 3, fullSweeps: 20 },
  { backlog: 60_000, published: 0, fullSweeps: 2 },
  // NATS has lost its messages, and the workers must not run out of work.
  { backlog: 10_000, published: wakeMissingMax, fullSweeps: 60 },
])(
  'wakes retries every second, and reads a backlog of $backlog $fullSweeps times per minute',
  async ({ backlog, published, fullSweeps }) => {
    const { counts, run } = createSweeper(backlog, published);
    await run(60);
    expect(counts).toEqual({ fullSweeps, retries: 60 });
  },
);

it('reads everything after an outage, in which work may have become due', async () => {
  const { counts, wakeMissing, run } = createSweeper(10_000);
  await run(1);
  wakeMissing.mockRejectedValue(new Error('NATS is down'));
  await run(4);
  wakeMissing.mockResolvedValue(0);
  await run(3);
  expect(counts.fullSweeps).toBe(2);
});
