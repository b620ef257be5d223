import { seededRandom } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import type { Fault } from './faults/fault.ts';
import type { StackProcesses } from './faults/stack-processes.ts';
import { runNemesis } from './nemesis.ts';
import type { Violation, Workload } from './workloads/workload.ts';

const stuck: Violation = { rule: 'stuck', subject: 'web', detail: 'still open', fields: {} };

function setUp(results: readonly (readonly Violation[])[]) {
  const events: string[] = [];
  const record = (event: string) => {
    events.push(event);
    return Promise.resolve();
  };
  const waiting = [...results];
  const workload: Workload = {
    name: 'test',
    faults: [],
    start: () => record('start'),
    burst: () => undefined,
    stop: () => record('stop'),
    progress: () => Promise.resolve(''),
    check: async () => {
      await record('check');
      return waiting.length > 1 ? (waiting.shift() ?? []) : (waiting[0] ?? []);
    },
    summary: () => Promise.resolve([]),
    clear: () => record('clear'),
    close: () => record('close'),
  };
  const processes: StackProcesses = {
    own: () => [],
    signal: () => null,
    freeze: () => null,
    thawAll: () => void events.push('thaw all'),
    unready: () => null,
  };
  const interruption = new AbortController();
  const fault: Fault = {
    name: 'freeze',
    weight: 1,
    holdMs: { min: 60_000, max: 60_000 },
    isOutage: false,
    component: null,
    inject: async () => {
      await record('inject');
      interruption.abort();
      return () => record('undo');
    },
  };
  const run = (faults: readonly Fault[], durationMs: number) => {
    const schedule = faults.map((each) => ({ number: 1, atMs: 0, holdMs: 60_000, fault: each }));
    return runNemesis({
      processes,
      schedule,
      workload,
      durationMs,
      settleMs: 0,
      random: seededRandom(3),
      signal: interruption.signal,
      print: () => undefined,
    });
  };
  return { events, fault, run };
}

describe('runNemesis', () => {
  it('reverts all faults after an interruption, and checks nothing', async () => {
    const { events, fault, run } = setUp([[stuck]]);
    const result = await run([fault], 60_000);
    expect(events).toEqual(['start', 'inject', 'undo', 'thaw all', 'stop']);
    expect(result).toMatchObject({ violations: [], settledAfterMs: null });
    expect(result.faultCounts).toEqual(new Map([['freeze', 1]]));
  });

  it('returns the violations that remain at the deadline', async () => {
    const { events, run } = setUp([[stuck]]);
    const result = await run([], 1);
    expect(events).toEqual(['start', 'thaw all', 'stop', 'check']);
    expect(result).toMatchObject({ violations: [stuck], settledAfterMs: null });
  });

  it('reports when all checks pass', async () => {
    const { run } = setUp([[]]);
    const result = await run([], 1);
    expect(result.violations).toEqual([]);
    expect(result.settledAfterMs).not.toBeNull();
  });
});
