import { wakeMissingMax } from '@windlass/nats';
import { afterEach, expect, it, vi } from 'vitest';
import { createSweepRound } from './sweep.ts';

afterEach(() => {
  vi.useRealTimers();
});

it.each([
  { backlog: 1_000, published: 0, sweeps: 60 },
  { backlog: 10_000, published: 3, sweeps: 6 },
  { backlog: 60_000, published: 0, sweeps: 2 },
  // NATS has lost its messages, and the workers must not run out of work.
  { backlog: 10_000, published: wakeMissingMax, sweeps: 60 },
])(
  'reads a backlog of $backlog $sweeps times per minute, if it publishes $published each time',
  async ({ backlog, published, sweeps }) => {
    vi.useFakeTimers({ toFake: ['performance'] });
    const due = Array.from({ length: backlog }, () => ({ key: 'web', namespace: 'shop' }));
    const store = { findDue: vi.fn(async () => due) };
    const queue = { wakeMissing: async () => published };
    const queues = { revisions: queue, databases: queue };
    const deps = { revisions: store, databases: store, queues, log: { debug: () => undefined } };
    const round = createSweepRound(deps, 'revisions');

    for (let second = 0; second < 60; second += 1) {
      expect(await round(new AbortController().signal)).toBe(true);
      vi.advanceTimersByTime(1_000);
    }
    expect(store.findDue).toHaveBeenCalledTimes(sweeps);
  },
);
