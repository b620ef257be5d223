import { describe, expect, it } from 'vitest';
import { type PodSeen, type PodsView, planProcesses } from './plan.ts';

const pod = (name: string, uid: string, isDeleting = false): PodSeen => ({
  name,
  uid,
  isDeleting,
  graceMs: 5_000,
});
const view = (change: Partial<PodsView>): PodsView => ({
  pods: [],
  processes: [],
  held: new Set(),
  backoffUntilMs: new Map(),
  ...change,
});

describe('planProcesses', () => {
  it('starts one process for each pod, in the order of their names', () => {
    expect(planProcesses(view({ pods: [pod('c-1', 'b'), pod('c-0', 'a')] }), 0)).toEqual([
      { kind: 'start', pod: 'c-0', uid: 'a' },
      { kind: 'start', pod: 'c-1', uid: 'b' },
    ]);
  });

  it('leaves running processes alone', () => {
    const processes = [{ pod: 'c-0', uid: 'a', isStopping: false }];
    expect(planProcesses(view({ pods: [pod('c-0', 'a')], processes }), 0)).toEqual([]);
  });

  it('stops the process of a deleted pod once, with its grace period', () => {
    const pods = [pod('c-0', 'a', true)];
    const running = [{ pod: 'c-0', uid: 'a', isStopping: false }];
    expect(planProcesses(view({ pods, processes: running }), 0)).toEqual([
      { kind: 'end', pod: 'c-0', graceMs: 5_000 },
    ]);
    const ending = [{ pod: 'c-0', uid: 'a', isStopping: true }];
    expect(planProcesses(view({ pods, processes: ending }), 0)).toEqual([]);
  });

  it('stops the process of a pod that no longer exists', () => {
    const processes = [{ pod: 'c-4', uid: 'e', isStopping: false }];
    expect(planProcesses(view({ processes }), 0)).toEqual([
      { kind: 'end', pod: 'c-4', graceMs: 30_000 },
    ]);
  });

  it('starts the process of a recreated pod only after the old process has exited', () => {
    const pods = [pod('c-0', 'new')];
    const former = { pod: 'c-0', uid: 'old' };
    const running = view({ pods, processes: [{ ...former, isStopping: false }] });
    expect(planProcesses(running, 0)).toEqual([{ kind: 'end', pod: 'c-0', graceMs: 5_000 }]);
    const ending = view({ pods, processes: [{ ...former, isStopping: true }] });
    expect(planProcesses(ending, 0)).toEqual([]);
    expect(planProcesses(view({ pods }), 0)).toEqual([{ kind: 'start', pod: 'c-0', uid: 'new' }]);
  });

  it('waits after an unexpected exit, but only for that pod', () => {
    const restUntilMs = new Map([['a', 1_000]]);
    const pods = [pod('c-0', 'a'), pod('c-1', 'b')];
    expect(planProcesses(view({ pods, backoffUntilMs: restUntilMs }), 999)).toEqual([
      { kind: 'start', pod: 'c-1', uid: 'b' },
    ]);
    expect(planProcesses(view({ pods, backoffUntilMs: restUntilMs }), 1_000)).toHaveLength(2);
  });

  it('stops its own process if the user runs the consumer in a terminal', () => {
    const held = new Set(['c-0']);
    const pods = [pod('c-0', 'a')];
    expect(planProcesses(view({ pods, held }), 0)).toEqual([]);
    const processes = [{ pod: 'c-0', uid: 'a', isStopping: false }];
    expect(planProcesses(view({ pods, held, processes }), 0)).toMatchObject([{ kind: 'end' }]);
  });
});
