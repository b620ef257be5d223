import { createLog, createMetrics } from '@windlass/telemetry';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { StopHook } from './lifetime.ts';
import { type Loop, type Round, runLoop, startLoops } from './loop.ts';

beforeEach(() => {
  // A scrape waits for the real `setImmediate`, to measure the lag of the event loop.
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
});
afterEach(() => {
  vi.useRealTimers();
});

const passSeconds = (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1_000);
const hang: Round = () => Promise.withResolvers<boolean>().promise;

/** Starts a loop for each entry. By default, its name is `demo`, and its interval is 10 s. */
function start(...loops: readonly (Partial<Loop> & Pick<Loop, 'run'>)[]) {
  const entries: unknown[] = [];
  const destination = { write: (line: string) => entries.push(JSON.parse(line)) };
  const log = createLog({ app: 'test', level: 'warn', format: 'json', destination });
  const metrics = createMetrics('test');
  const controller = new AbortController();
  const hooks: StopHook[] = [];
  const lifetime = {
    signal: controller.signal,
    onStop: (_name: string, hook: StopHook) => void hooks.push(hook),
    fail: () => expect.unreachable('a loop must not fail the process'),
  };
  const defaults = {
    name: 'demo',
    intervalMs: 10_000,
    backoffMaxMs: 1_000,
  } as const;
  startLoops(
    loops.map((loop) => ({ ...defaults, ...loop })),
    { lifetime, log, metrics },
  );
  return {
    entries,
    telemetry: { log, metrics },
    readOverdueSeconds: async (name = 'demo') => {
      const line = new RegExp(`^windlass_loop_overdue_seconds\\{loop="${name}".*\\} (.+)$`, 'm');
      return Number(line.exec(await metrics.text())?.[1]);
    },
    stop: async () => {
      controller.abort();
      for (const hook of hooks) await hook();
    },
  };
}

it('runs the first round at once, and the next ones after the interval', async () => {
  const run = vi.fn<Round>(async () => true);
  const { readOverdueSeconds } = start({ run });
  expect(run).toHaveBeenCalledTimes(1);
  await passSeconds(95);
  expect(run).toHaveBeenCalledTimes(10);
  expect(await readOverdueSeconds()).toBe(0);
});

it('logs a round that rejects, and retries it with backoff until it succeeds', async () => {
  const run = vi.fn<Round>(() => Promise.reject(new Error('outage')));
  const { entries, readOverdueSeconds } = start({ run });
  await passSeconds(25);
  expect(run.mock.calls.length).toBeGreaterThan(25);
  expect(entries[0]).toMatchObject({
    msg: 'loop_failed',
    loop: 'demo',
    error: { message: 'outage' },
  });
  expect(await readOverdueSeconds()).toBe(5);

  run.mockResolvedValue(true);
  await passSeconds(1);
  expect(await readOverdueSeconds()).toBe(0);
});

it("keeps the interval after a round that reports a failure, but doesn't count it", async () => {
  const run = vi.fn<Round>(async () => false);
  const { entries, readOverdueSeconds } = start({ run });
  await passSeconds(95);
  expect(run).toHaveBeenCalledTimes(10);
  expect(entries).toEqual([]);
  expect(await readOverdueSeconds()).toBe(75);
});

it('reports a loop that hangs, in its first round or later, and keeps the others running', async () => {
  const hangsLater = vi.fn<Round>(hang).mockResolvedValueOnce(true).mockResolvedValueOnce(true);
  const { readOverdueSeconds } = start(
    { name: 'first', run: hang },
    { name: 'later', run: hangsLater },
    { name: 'healthy', run: async () => true },
  );
  expect(await readOverdueSeconds('first')).toBe(0);
  await passSeconds(100);
  expect(await readOverdueSeconds('first')).toBe(80);
  expect(await readOverdueSeconds('later')).toBe(70);
  expect(await readOverdueSeconds('healthy')).toBe(0);
});

it('tolerates a long interval, and a single failure', async () => {
  const daySeconds = 86_400;
  const run = vi.fn<Round>(async () => true);
  run.mockResolvedValueOnce(true).mockResolvedValueOnce(false);
  const { readOverdueSeconds } = start({ run, intervalMs: daySeconds * 1_000 });
  await passSeconds(2 * daySeconds - 1);
  expect(run).toHaveBeenCalledTimes(2);
  expect(await readOverdueSeconds()).toBe(0);
});

it('measures a loop that polls by the period of its work', async () => {
  const { readOverdueSeconds } = start({ run: async () => false, periodMs: 45_000 });
  await passSeconds(100);
  expect(await readOverdueSeconds()).toBe(10);
});

it('retries a round that reports a failure after `retryMs`', async () => {
  const run = vi.fn<Round>(async () => true).mockResolvedValueOnce(false);
  start({ run, retryMs: 1_000 });
  await passSeconds(10);
  expect(run).toHaveBeenCalledTimes(2);
  await passSeconds(1);
  expect(run).toHaveBeenCalledTimes(3);
});

it('reports the loops of all apps in a process, each only while it runs', async () => {
  const { readOverdueSeconds, telemetry } = start({ run: hang });
  const term = new AbortController();
  const loop = { name: 'leader', intervalMs: 10_000, run: async () => false };
  const stopped = runLoop(loop, term.signal, telemetry);
  await passSeconds(100);
  expect([await readOverdueSeconds(), await readOverdueSeconds('leader')]).toEqual([80, 80]);

  term.abort();
  await stopped;
  expect(await telemetry.metrics.text()).not.toContain('loop="leader"');

  void runLoop(loop, new AbortController().signal, telemetry);
  expect([await readOverdueSeconds(), await readOverdueSeconds('leader')]).toEqual([80, 0]);
});

it('rejects a second loop with the same name, which would hide the first', () => {
  expect(() => start({ run: hang }, { run: hang })).toThrow('two loops are named demo');
});

it('stops during the pause without another round', async () => {
  const run = vi.fn<Round>(async () => true);
  const { stop } = start({ run });
  await passSeconds(1);
  await stop();
  await passSeconds(100);
  expect(run).toHaveBeenCalledTimes(1);
});

it('aborts the signal of a running round, and waits for the round', async () => {
  const round = Promise.withResolvers<boolean>();
  const run = vi.fn<Round>(() => round.promise);
  const { stop } = start({ run });
  const onStopped = vi.fn<() => void>();
  const stopping = stop().then(onStopped);
  await passSeconds(100);
  expect(run.mock.lastCall?.[0].aborted).toBe(true);
  expect(onStopped).not.toHaveBeenCalled();

  round.resolve(true);
  await stopping;
  expect(run).toHaveBeenCalledTimes(1);
});

it('waits for the work that its rounds have left running', async () => {
  const work = Promise.withResolvers<void>();
  const { stop } = start({ run: async () => true, drain: () => work.promise });
  const onStopped = vi.fn<() => void>();
  const stopping = stop().then(onStopped);
  await passSeconds(100);
  expect(onStopped).not.toHaveBeenCalled();
  work.resolve();
  await stopping;
});
