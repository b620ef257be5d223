import { required } from '@windlass/base';
import { acquire, cancel, type Operation, release } from '@windlass/lock-wire';
import { expect, it } from 'vitest';
import { requestFrame, TestCluster, waitForever } from './cluster.test-support.ts';

const ttlMs = 60_000;
const lock = (sequence: number) => acquire({ sequence, key: 'report', waitMs: waitForever });

function createScene() {
  const cluster = new TestCluster([1, 2, 3], ttlMs);
  const open = () => {
    const opened = cluster.call(cluster.leader(), { kind: 'open', ttlMs, clientName: '' });
    const response = opened.response();
    if (response.kind !== 'opened') throw new Error('not opened');
    return response.sessionId;
  };
  const [sessionId, rival] = [open(), open()];
  const call = (id: number, operation: Operation) =>
    cluster.call(cluster.leader(), { kind: 'operation', sessionId: id, operation });
  const getHolder = () => cluster.leader().replica.machine.get('report')?.holders[0];
  const stream = (operations: readonly Operation[]) => {
    const id = cluster.connect(cluster.leader());
    const hello = { sessionId, ttlMs, clientName: '' };
    cluster.leader().replica.frame(id, requestFrame(1, operations, hello));
    cluster.settle();
  };
  const steps = {
    answered: () => call(sessionId, lock(7)),
    'answered slowly': () => {
      for (const node of cluster.nodes.values()) node.holdsWrites = true;
      call(sessionId, lock(7));
      cluster.pass(150);
      for (const node of cluster.nodes.values()) node.holdsWrites = false;
    },
    cancelled: () => {
      const { replica } = cluster.leader();
      replica.call(1, { kind: 'operation', sessionId, operation: lock(7) });
      replica.cancelCall(1);
      cluster.settle();
    },
    'retried in a stream': () => stream([lock(7)]),
    'cancelled in a stream': () => stream([cancel({ sequence: 8, acquireSequence: 7 })]),
    'a stream opens': () => stream([]),
    'an earlier acquire': () => call(sessionId, lock(6)),
    'a rival acquires': () => call(rival, lock(1)),
    'the rival releases': () => {
      const { token } = required(getHolder(), 'the rival');
      call(rival, release({ sequence: 2, key: 'report', token }));
    },
    'a new leader': () => {
      cluster.leader().replica.handOver();
      cluster.pass(100);
    },
    '4 s': () => cluster.pass(4_000),
    '5.4 s': () => cluster.pass(5_400),
  };
  return { cluster, getHolder, sessionId, steps };
}

type Step = keyof ReturnType<typeof createScene>['steps'];

it.each<[Step[], 'held' | 'released']>([
  [['cancelled'], 'released'],
  [['cancelled', 'cancelled'], 'released'],
  [['a rival acquires', 'cancelled', '4 s', 'the rival releases'], 'released'],
  [['cancelled', 'answered'], 'held'],
  [['cancelled', '5.4 s', 'answered slowly'], 'held'],
  [['a rival acquires', 'cancelled', 'answered', '4 s', '4 s', 'the rival releases'], 'held'],
  // A follower can forward a call long after its client has retried it elsewhere.
  [['answered', 'cancelled'], 'held'],
  [['cancelled', 'answered', 'cancelled'], 'held'],
  [['answered', 'a new leader', 'cancelled'], 'held'],
  [['cancelled', 'a new leader', 'answered', 'a new leader', 'cancelled'], 'held'],
  [['cancelled', 'retried in a stream'], 'held'],
  [['a rival acquires', 'retried in a stream', 'cancelled', 'the rival releases'], 'held'],
  // The stream gets the grant, because no call waits for it.
  [['a stream opens', 'cancelled'], 'held'],
  [['an earlier acquire', 'cancelled'], 'held'],
  [['an earlier acquire', 'cancelled', 'cancelled in a stream'], 'held'],
])('after %j, the lock is %s', (names, expected) => {
  const { cluster, getHolder, steps } = createScene();
  for (const name of names) steps[name]();
  cluster.pass(6_000);
  expect(getHolder()?.holdCount ?? 0).toBe(expected === 'held' ? 1 : 0);
});

it("doesn't renew the session of a crashed client that never got the lock", () => {
  const { cluster, sessionId, steps } = createScene();
  steps['a rival acquires']();
  steps.cancelled();
  cluster.pass(ttlMs + 100);
  expect(cluster.leader().replica.machine.session(sessionId)).toBeNull();
});
