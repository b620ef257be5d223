/** The order of calls decides. Real nodes can't be made to deliver them in a chosen order. */
import { LockMachine } from '@windlass/lock-machine';
import { acquire, type Command, LockCode } from '@windlass/lock-wire';
import { expect, it, onTestFinished, vi } from 'vitest';
import { LockFailure } from '../base/lock-failure.ts';
import { uncancellable } from '../group/lock-calls.ts';
import { OrphanedGrants } from './orphaned-grants.ts';

const sessionId = 1;
const operation = acquire({ sequence: 1, key: 'report' });
const [cancelled, slow] = [{ ...uncancellable }, { ...uncancellable }];

/** It applies each call at once. A cancelled call is applied too, but gets no response. */
function createLeader() {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const machine = new LockMachine();
  const state = { term: 1, isServing: true };
  const apply = (command: Command) =>
    machine.apply({ index: machine.appliedIndex + 1, term: state.term }, [command]);
  apply({ kind: 'open-session', sessionId, ttlMs: 60_000, clientName: 'billing' });
  const grants = new OrphanedGrants(
    {
      submit: async (request, context) => {
        if (request.kind === 'get') return { kind: 'lock', lock: machine.get('report'), index: 1 };
        if (request.kind !== 'operation') throw new Error('not called');
        const [output] = apply({ ...request, acknowledgedSequence: 0 }).results;
        if (!output || context === cancelled) throw new LockFailure(LockCode.Cancelled, '');
        if (context === slow) await new Promise((resolve) => setTimeout(resolve, 10_000));
        return { kind: 'result', result: output.result };
      },
    },
    () => ({ machine, isServing: state.isServing, raft: { status: () => state } }),
  );
  const call = (context: typeof uncancellable) =>
    grants.submit({ kind: 'operation', sessionId, operation }, context).catch(() => null);
  const steps = {
    answered: () => call(uncancellable),
    'answered slowly': () => void call(slow),
    cancelled: () => call(cancelled),
    'answered by another leader': () => {
      state.term += 2;
      apply({ kind: 'operation', sessionId, operation, acknowledgedSequence: 0 });
    },
    // Its machine may still lack the entries of the previous leader.
    'cancelled during an election': async () => {
      state.isServing = false;
      await call(cancelled);
      state.isServing = true;
    },
  };
  return { machine, steps };
}

type Step = keyof ReturnType<typeof createLeader>['steps'];

it.each<[Step[], 'held' | 'released']>([
  [['cancelled'], 'released'],
  [['cancelled', 'cancelled'], 'released'],
  [['cancelled', 'answered'], 'held'],
  [['cancelled', 'answered slowly'], 'held'],
  // A follower can forward a call long after its client has retried it elsewhere.
  [['answered', 'cancelled'], 'held'],
  [['cancelled', 'answered', 'cancelled'], 'held'],
  [['answered by another leader', 'cancelled'], 'held'],
  [['cancelled', 'answered by another leader'], 'held'],
  [['cancelled', 'answered by another leader', 'cancelled'], 'held'],
  [['cancelled during an election'], 'held'],
])('after the calls %j of one acquire, the lock is %s', async (calls, expected) => {
  const { machine, steps } = createLeader();
  for (const name of calls) await steps[name]();
  await vi.runAllTimersAsync();
  expect(machine.get('report') === null ? 'released' : 'held').toBe(expected);
});
