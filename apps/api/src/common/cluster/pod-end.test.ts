import { type KubeClient, KubeError } from '@windlass/kube';
import type { Pod } from '@windlass/kube-model';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { findPodEnd, type Peer, podEndWaitMs } from './pod-end.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function createPod({ metadata = {}, spec = {}, status = {}, container = {} } = {}): Pod {
  // The crash before the connection was opened must not explain its end.
  const lastState = { terminated: { exitCode: 2 } };
  const main = { name: 'web', restartCount: 1, state: { running: {} }, lastState, ...container };
  return {
    metadata: { name: 'a', uid: '1', labels: { role: 'primary' }, ...metadata },
    spec: { nodeName: 'n1', containers: [{ name: 'web' }], ...spec },
    status: {
      conditions: [{ type: 'Ready', status: 'True' }],
      containerStatuses: [{ image: '', imageID: '', ready: true, ...main }],
      ...status,
    },
  };
}

type Read = Pod | 'gone' | 'down';

/** @param reads what the cluster returns, in turn. The last one is repeated */
async function find(reads: readonly Read[], more: Partial<Peer> = {}) {
  const left = [...reads];
  const listAll = async () => {
    const read = left.shift() ?? reads.at(-1);
    if (read !== 'down') return { items: read === 'gone' ? [] : [read] };
    throw new KubeError({ operation: 'list', status: 503, reason: '', message: '' });
  };
  const peer = { pod: createPod(), container: 'web', ...more };
  const end = findPodEnd({ listAll } as unknown as KubeClient, peer, new AbortController().signal);
  await vi.advanceTimersByTimeAsync(podEndWaitMs);
  return end;
}

const exited = (exitCode: number, reason = 'Error') => ({
  state: { terminated: { exitCode, reason } },
});
const deleted = { deletionTimestamp: '2026-01-01T00:00:00Z' };
const drained = { type: 'DisruptionTarget', status: 'True', reason: 'EvictionByEvictionAPI' };
const diskFull = { reason: 'Evicted', message: 'The disk is full. ' };
const lostNode = [
  { type: 'Ready', status: 'False' },
  { type: 'ContainersReady', status: 'True' },
];

it.each<[string, Read[]]>([
  ['replaced or deleted.', ['down', 'gone']],
  ['replaced or deleted.', [createPod({ metadata: { uid: '2' } })]],
  ['replaced or deleted.', [createPod({ metadata: deleted, container: exited(137) })]],
  ['which may be the cause.', [createPod({ metadata: deleted })]],
  ['evicted (EvictionByEvictionAPI).', [createPod({ status: { conditions: [drained] } }), 'gone']],
  ['evicted: The disk is full.', [createPod({ status: diskFull, container: exited(137) })]],
  ['(OOMKilled).', [createPod(), createPod({ container: exited(137, 'OOMKilled') })]],
  ['code 2, and was restarted.', [createPod({ container: { restartCount: 2 } })]],
  ['exited with code 0.', [createPod({ container: exited(0) })]],
  ['n1 of pod a is not responding.', [createPod({ status: { conditions: lostNode } })]],
])('ends with "%s" (%#)', async (ending, reads) => {
  const end = await find(reads);
  expect([end?.message.slice(-ending.length), end?.isComplete]).toEqual([ending, false]);
});

it('gives no cause if the container still runs, or the cluster is down', async () => {
  expect([await find([createPod()]), await find(['down'])]).toEqual([null, null]);
});

it('notices a failover', async () => {
  const database = { primaryLabels: { role: 'primary' } };
  const replica = createPod({ metadata: { labels: { role: 'replica' } } });
  expect(await find([createPod()], database)).toBeNull();
  expect((await find([replica], database))?.message).toContain("no longer the database's primary");
});

it('counts the exit of a job as complete, unless its pod was deleted', async () => {
  const job = { spec: { restartPolicy: 'Never' }, container: exited(0) };
  expect(await find([createPod(job)])).toMatchObject({ isComplete: true });
  expect(await find([createPod({ ...job, metadata: deleted })])).toMatchObject({
    isComplete: false,
  });
});
