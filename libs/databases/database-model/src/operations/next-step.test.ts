import { seededRandom } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import { RequestPhase } from '../spec/index.ts';
import { type Method, nextStep, type Observation, type Step } from './next-step.ts';

const usual: Omit<Observation, 'method'> = {
  resource: 'present',
  isReached: false,
  skipsIfReached: false,
  isHaltedByOthers: false,
  wasSubmitted: false,
  isCancelled: false,
  isPastDeadline: false,
  isOverdue: false,
  interruption: null,
};

/** The kind of the next step, or the status if the operation finishes. */
function getStepName(method: Method, more: Partial<Observation> = {}): string {
  const step = nextStep({ ...usual, method, ...more });
  return step.kind === 'end' ? step.status : step.kind;
}

const none: Method = { kind: 'request', request: null };
const inPhase = (phase: RequestPhase): Method => ({
  kind: 'request',
  request: { phase, message: 'why' },
});
const change = (creates: boolean, isWritten: boolean): Method => ({
  kind: 'change',
  creates,
  isWritten,
  failure: null,
  rejection: null,
});

describe('a request to the operator', () => {
  it.each<[string, Method, Partial<Observation>, string]>([
    ['is made', none, {}, 'make-request'],
    [
      "isn't needed if the edit was already undone",
      none,
      { isReached: true, skipsIfReached: true },
      'done',
    ],
    [
      'is made even if the resource already has the value',
      none,
      { isReached: true },
      'make-request',
    ],
    ["isn't made after a cancellation", none, { isCancelled: true }, 'cancelled'],
    ["isn't made after the deadline", none, { isPastDeadline: true }, 'deadline'],
    ['fails if another tool has deleted it', none, { wasSubmitted: true }, 'failed'],
    ['fails without a database', none, { resource: 'absent' }, 'failed'],
    ['is waited for', inPhase('pending'), {}, 'wait'],
    [
      'is withdrawn while it is pending',
      inPhase('pending'),
      { isCancelled: true },
      'withdraw-request',
    ],
    [
      'is withdrawn at the deadline',
      inPhase('pending'),
      { isPastDeadline: true },
      'withdraw-request',
    ],
    ['was withdrawn', none, { wasSubmitted: true, isCancelled: true }, 'cancelled'],
    [
      "can't be withdrawn after it has started",
      inPhase('progressing'),
      { isCancelled: true },
      'wait',
    ],
    ['reports the deadline', inPhase('progressing'), { isPastDeadline: true }, 'report-deadline'],
    [
      'needs a database that runs',
      inPhase('progressing'),
      { isHaltedByOthers: true },
      'resume-resource',
    ],
    [
      'stays in the queue',
      inPhase('progressing'),
      { isPastDeadline: true, isOverdue: true },
      'wait',
    ],
    ['succeeds', inPhase('successful'), {}, 'done'],
    ['succeeds after the deadline', inPhase('successful'), { isPastDeadline: true }, 'done'],
    ['fails', inPhase('failed'), {}, 'failed'],
    ['is denied', inPhase('denied'), {}, 'failed'],
    ['is superseded', inPhase('skipped'), {}, 'superseded'],
    ['was merged into another one', inPhase('skipped'), { isReached: true }, 'done'],
  ])('%s', (_what, method, more, expected) => {
    expect(getStepName(method, more)).toBe(expected);
  });

  it('reports why the operator failed', () => {
    const step = nextStep({ ...usual, method: inPhase('failed') });
    expect(step).toMatchObject({ reason: 'The operator failed: why' });
  });
});

describe('a change of the resource', () => {
  it.each<[string, Method, Partial<Observation>, string]>([
    ['creates it', change(true, false), { resource: 'absent' }, 'change-resource'],
    [
      'waits until the previous one is gone',
      change(true, false),
      { resource: 'terminating' },
      'wait-to-start',
    ],
    ['changes it', change(false, false), {}, 'change-resource'],
    ["can’t change what isn't there", change(false, false), { resource: 'absent' }, 'failed'],
    ['is waited for', change(true, true), {}, 'wait'],
    ['is done', change(true, true), { isReached: true }, 'done'],
    ['reports the deadline', change(true, true), { isPastDeadline: true }, 'report-deadline'],
    [
      'never creates a resource twice',
      change(true, false),
      { resource: 'absent', wasSubmitted: true },
      'failed',
    ],
    ['notices that it was undone', change(false, false), { wasSubmitted: true }, 'failed'],
    ['is cancelled before it starts', change(true, false), { isCancelled: true }, 'cancelled'],
  ])('%s', (_what, method, more, expected) => {
    expect(getStepName(method, more)).toBe(expected);
  });
});

describe('a deletion', () => {
  const deletion = (hasDataLeft: boolean): Method => ({ kind: 'deletion', hasDataLeft });
  it.each<[string, boolean, Partial<Observation>, string]>([
    ['deletes the resource first', true, {}, 'delete-resource'],
    ['waits for it', true, { resource: 'terminating' }, 'wait'],
    ['then removes the data', true, { resource: 'absent' }, 'remove-data'],
    [
      'reports the deadline if a volume is stuck',
      true,
      { resource: 'absent', isPastDeadline: true },
      'report-deadline',
    ],
    [
      'continues to remove the data after that',
      true,
      { resource: 'absent', isPastDeadline: true, isOverdue: true },
      'remove-data',
    ],
    ['keeps the data', false, { resource: 'absent' }, 'done'],
    ['is cancelled before it starts', true, { isCancelled: true }, 'cancelled'],
    [
      "can't be cancelled after it has started",
      true,
      { isCancelled: true, wasSubmitted: true },
      'delete-resource',
    ],
    [
      'removes no data if it was cancelled',
      true,
      { resource: 'absent', isCancelled: true },
      'cancelled',
    ],
    [
      'continues after the deadline',
      false,
      { isPastDeadline: true, isOverdue: true },
      'delete-resource',
    ],
  ])('%s', (_what, hasDataLeft, more, expected) => {
    expect(getStepName(deletion(hasDataLeft), more)).toBe(expected);
  });
});

/** Simulates an operator that acts randomly, or not at all. */
function simulate(seed: number): { readonly isFinished: boolean; readonly steps: readonly Step[] } {
  const random = seededRandom(`operation-${seed}`);
  const pick = <Item>(items: readonly Item[]): Item =>
    items[Math.floor(random.next() * items.length)] as Item;
  const kind = pick(['request', 'create', 'halt', 'deletion'] as const);
  const phases = Object.values(RequestPhase);
  const deadline = 10;
  const ignores = random.next() < 0.3;
  let resource: Observation['resource'] = kind === 'create' ? 'absent' : 'present';
  let phase: RequestPhase | null = null;
  let isWritten = false;
  let hasDataLeft = random.next() < 0.5;
  const skipsIfReached = seed % 2 === 0;
  let isReached = false;
  let wasSubmitted = false;
  let isOverdue = false;
  const steps: Step[] = [];
  for (let time = 0; time < 2 * deadline; time += 1) {
    const method: Method =
      kind === 'request'
        ? { kind: 'request', request: phase === null ? null : { phase, message: '' } }
        : kind === 'deletion'
          ? { kind: 'deletion', hasDataLeft }
          : {
              kind: 'change',
              creates: kind === 'create',
              isWritten,
              rejection: null,
              failure: null,
            };
    const isPastDeadline = time >= deadline;
    const isCancelled = time > 5 && seed % 3 === 0;
    const state = {
      method,
      resource,
      isReached,
      skipsIfReached,
      isHaltedByOthers: false,
      wasSubmitted,
      isCancelled,
      isPastDeadline,
      isOverdue,
    };
    const step = nextStep({ ...state, interruption: null });
    steps.push(step);
    if (step.kind === 'end') return { isFinished: true, steps };
    if (step.kind === 'report-deadline') isOverdue = true;
    if (step.kind === 'make-request') [phase, wasSubmitted] = [RequestPhase.Pending, true];
    if (step.kind === 'withdraw-request') phase = null;
    if (step.kind === 'change-resource')
      [resource, isWritten, wasSubmitted] = ['present', true, true];
    if (step.kind === 'delete-resource') [resource, wasSubmitted] = ['terminating', true];
    if (step.kind === 'remove-data') hasDataLeft = false;
    if (ignores) continue;
    if (phase !== null && random.next() < 0.3) phase = pick(phases);
    if (isWritten && random.next() < 0.2) isReached = true;
    if (resource === 'terminating' && random.next() < 0.3) resource = 'absent';
    if (random.next() < 0.03) [resource, isWritten] = ['absent', false];
  }
  return { isFinished: isOverdue, steps };
}

describe('any operation', () => {
  it('has a final status by the deadline, and writes each object only once', () => {
    const kinds = new Set<string>();
    for (let seed = 0; seed < 2_000; seed += 1) {
      const { isFinished, steps } = simulate(seed);
      expect(isFinished, `seed ${seed}`).toBe(true);
      for (const kind of ['make-request', 'change-resource'] as const) {
        const count = steps.filter((step) => step.kind === kind).length;
        expect(count, `seed ${seed}: ${kind}`).toBeLessThanOrEqual(1);
      }
      for (const step of steps) kinds.add(step.kind === 'end' ? step.status : step.kind);
    }
    expect([...kinds].sort()).toHaveLength(12);
  });
});

describe('a stuck operation', () => {
  it.each<[Method, boolean, string]>([
    [change(false, true), false, 'stop'],
    [change(false, true), true, 'done'],
    [inPhase('progressing'), false, 'stop'],
    [inPhase('successful'), true, 'done'],
    [none, false, 'stop'],
  ])('is stopped, unless it has succeeded: %#', (method, isReached, step) => {
    expect(getStepName(method, { interruption: 'correction', wasSubmitted: true, isReached })).toBe(
      step,
    );
  });
});
