import { describe, expect, it } from 'vitest';
import { combineWorkloads } from './combine.ts';
import type { Violation, Workload } from './workload.ts';

const violation = (subject: string): Violation => ({
  rule: 'lost',
  subject,
  detail: '',
  fields: {},
});

const workload = (name: string, check: Workload['check']): Workload => ({
  name,
  faults: [],
  start: () => Promise.resolve(),
  burst: () => undefined,
  stop: () => Promise.resolve(),
  progress: () => Promise.resolve('1 done'),
  check,
  summary: () => Promise.resolve([{ name, value: '1' }]),
  clear: () => Promise.resolve(),
  close: () => Promise.resolve(),
});

describe('combined workloads', () => {
  it('report all violations, even if one of them fails to check', async () => {
    const both = combineWorkloads([
      workload('left', () => Promise.reject(new Error('timed out'))),
      workload('right', () => Promise.resolve([violation('x')])),
    ]);
    expect(await both.check()).toMatchObject([
      { rule: 'unreadable', subject: 'left', detail: expect.stringContaining('timed out') },
      { rule: 'lost', subject: 'x' },
    ]);
  });

  it('are shown in one line and one table', async () => {
    const both = combineWorkloads(
      ['left', 'right'].map((name) => workload(name, () => Promise.resolve([]))),
    );
    expect(await both.progress()).toBe('left: 1 done; right: 1 done');
    expect((await both.summary()).map(({ name }) => name)).toEqual(['left', 'right']);
  });
});
