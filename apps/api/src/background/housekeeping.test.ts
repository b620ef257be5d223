import { runLoop } from '@windlass/lifecycle';
import { createLog, createMetrics } from '@windlass/telemetry';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createHousekeepingLoops } from './housekeeping.ts';

type ReadStalled = () => Promise<{ count: number; oldestMs: number }>;

function start(
  countOpen: () => Promise<number>,
  stalled: ReadStalled,
  pruning = { isClaimed: true, rounds: 0 },
) {
  vi.useFakeTimers();
  const metrics = createMetrics('api');
  const log = createLog({ app: 'test', level: 'error', format: 'text' });
  const loops = createHousekeepingLoops({
    journal: {
      ping: async () => undefined,
      measureSizeBytes: async () => 7,
      claimPruning: async () => pruning.isClaimed,
      prune: async () => 0,
      pruneAudit: async () => 0,
      pruneDeleted: async () => 0,
    },
    requests: {
      pruneRevisions: async () => {
        pruning.rounds += 1;
        return 0;
      },
    },
    files: { pruneFiles: async () => 0 },
    deadLetters: { countOpen },
    databases: {
      countOverdue: async () => 3,
      countArchiveFailures: async () => 5,
      countFillingDisks: async () => 6,
      readStalledOperations: stalled,
      measureCopyDeletionMs: async () => 0,
    },
    previews: { measureClosingMs: async () => 0 },
    status: { readStalledRevisions: stalled },
    log,
    metrics,
  });
  const stopping = new AbortController();
  const stopped = loops.map((loop) => runLoop(loop, stopping.signal, { log, metrics }));
  onTestFinished(async () => {
    stopping.abort();
    await Promise.all(stopped);
    vi.useRealTimers();
  });
  return metrics;
}

it('reports the backlog in PostgreSQL, and keeps the values during an outage', async () => {
  let isDown = false;
  const countOpen = async () => {
    if (isDown) throw new Error('down');
    return 2;
  };
  const stalled = async () => ({ count: 1, oldestMs: 4_000 });
  const metrics = start(countOpen, stalled);
  const valuesLater = async () => {
    await vi.advanceTimersByTimeAsync(5_000);
    const text = await metrics.text();
    return [
      'dead_letters_open',
      'database_operations_overdue',
      'changes_stalled_seconds',
      'changes_due',
      'postgres_readable',
      'database_archives_failing',
      'database_disks_filling',
    ].map((name) => new RegExp(`^windlass_${name}\\S* (.*)`, 'm').exec(text)?.[1]);
  };
  expect(await valuesLater()).toEqual(['2', '3', '4', '1', '1', '5', '6']);
  isDown = true;
  expect(await valuesLater()).toEqual(['2', '3', '4', '1', '0', '5', '6']);
});

it("reports the size of PostgreSQL, even if it doesn't prune", async () => {
  const stalled = async () => ({ count: 0, oldestMs: 0 });
  const metrics = start(async () => 0, stalled, { isClaimed: false, rounds: 0 });
  await vi.advanceTimersByTimeAsync(120_000);
  expect(await metrics.text()).toMatch(/^windlass_postgres_size_bytes\S* 7$/m);
});

it('only prunes if no other replica has claimed the round', async () => {
  const pruning = { isClaimed: false, rounds: 0 };
  start(
    async () => 0,
    async () => ({ count: 0, oldestMs: 0 }),
    pruning,
  );
  await vi.advanceTimersByTimeAsync(120_000);
  expect(pruning.rounds).toBe(0);
  pruning.isClaimed = true;
  await vi.advanceTimersByTimeAsync(120_000);
  expect(pruning.rounds).toBeGreaterThan(0);
});

it('counts a long backlog only twice a minute', async () => {
  const countOpen = vi.fn<() => Promise<number>>(async () => 0);
  const stalled = vi.fn<ReadStalled>(async () => ({ count: 10_000, oldestMs: 0 }));
  start(countOpen, stalled);
  await vi.advanceTimersByTimeAsync(59_000);
  expect(countOpen).toHaveBeenCalledTimes(12);
  // Each time, for revisions and for operations.
  expect(stalled).toHaveBeenCalledTimes(4);
});
