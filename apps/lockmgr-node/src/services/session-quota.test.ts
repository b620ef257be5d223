import { LockMachine } from '@windlass/lock-machine';
import type { ReplicaNotice } from '@windlass/lock-replica';
import { LockCode } from '@windlass/lock-wire';
import { expect, it } from 'vitest';
import { SessionQuota } from './session-quota.ts';

/** The quota of a leader with room for 20 sessions, so 2 for each address. */
function createLeaderQuota() {
  const machine = new LockMachine();
  const quota = new SessionQuota(20);
  const listeners: ((notice: ReplicaNotice) => void)[] = [];
  quota.follow({
    replica: { isServing: true, machine },
    onNotice: (listener) => listeners.push(listener),
  });
  const notify = (notice: ReplicaNotice) => {
    for (const listener of listeners) listener(notice);
  };
  return { machine, notify, quota };
}

const rejected = expect.objectContaining({
  code: LockCode.ResourceExhausted,
  message: expect.stringMatching(/10\.0\.0\.1 .*LOCK_SESSIONS_MAX/),
});

it('gives each address a tenth of the sessions, including those that are being opened', () => {
  const { notify, quota } = createLeaderQuota();
  const [first, second] = [quota.open('10.0.0.1'), quota.open('10.0.0.1')];
  const another = () => quota.open('10.0.0.1')(null);
  expect(another).toThrow(rejected);
  quota.open('10.0.0.2')(3);
  second(null);
  second(null);
  another();
  first(1);
  quota.open('10.0.0.1')(2);
  expect(another).toThrow(rejected);
  notify({ kind: 'session-expired', sessionId: 3 });
  expect(another).toThrow(rejected);
  notify({ kind: 'session-closed', sessionId: 1 });
  another();
});

it('counts sessions opened by earlier leaders once they are used', () => {
  const { machine, notify, quota } = createLeaderQuota();
  quota.open('10.0.0.1')(1);
  notify({ kind: 'leadership-lost', term: 1 });
  const open = (sessionId: number) =>
    ({ kind: 'open-session', sessionId, ttlMs: 1_000, clientName: '' }) as const;
  machine.apply({ index: 1, term: 1 }, [open(1), open(2)]);
  // The third one doesn't exist.
  for (const sessionId of [1, 1, 3]) quota.use(sessionId, () => '10.0.0.1');
  quota.open('10.0.0.1')(null);
  quota.use(2, () => '10.0.0.1');
  expect(() => quota.open('10.0.0.1')).toThrow(rejected);
});

it('gives each address at least one session', () => {
  expect(() => new SessionQuota(5).open('10.0.0.1')).not.toThrow();
});
