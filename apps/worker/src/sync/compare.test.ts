import { KubeError } from '@windlass/kube';
import type { Deployment } from '@windlass/kube-model';
import { createLog, createMetrics } from '@windlass/telemetry';
import { expect, it } from 'vitest';
import { createWorkerMetrics } from '../metrics.ts';
import { compareWithCluster } from './compare.ts';
import { handleSync, recheckDue, type SyncDeps } from './handle-sync.ts';
import { createRecordedVersions } from './recorded-versions.ts';

const deployment = (namespace: string): Deployment => ({
  metadata: {
    name: `web-${namespace}`,
    namespace,
    uid: namespace,
    resourceVersion: '7',
    creationTimestamp: '2031-01-01T00:00:00Z',
    generation: 1,
    labels: { 'app.kubernetes.io/managed-by': 'windlass' },
  },
  spec: { replicas: 1, selector: {}, template: {} },
  status: { observedGeneration: 1, replicas: 1, updatedReplicas: 1 },
});

function createForbiddenError(kinds: string): KubeError {
  const message = `${kinds} is forbidden`;
  return new KubeError({ operation: `list ${kinds}`, status: 403, reason: 'Forbidden', message });
}

/** The cluster denies reads in the namespace `closed`. Deployments in `foreign` aren't ours. */
function syncDeps(failure: Error = createForbiddenError('pods')) {
  const requested = new Set<string | null>();
  const recorded: string[] = [];
  const list = async (_resource: unknown, { namespace }: { namespace: string | null }) => {
    requested.add(namespace);
    if (namespace === 'closed') throw failure;
    const items = namespace === null ? ['closed', 'foreign', 'open'].map(deployment) : [];
    return { items, resourceVersion: '9', continue: null };
  };
  const get = async (_resource: unknown, { namespace }: { namespace: string }) => {
    requested.add(namespace);
    throw failure;
  };
  const store = {
    findHolder: async (namespace: string, identifier: string) =>
      namespace === 'foreign' ? null : { namespace, identifier, adopted: null },
    takeDueRechecks: async () => [
      {
        namespace: 'closed',
        identifier: 'web',
        adopted: null,
        isObserved: true,
      },
    ],
    newestObservedVersion: async () => '1',
    listObservedVersions: async () => [],
    recordObserved: async ({ identifier }: { identifier: string }) => {
      recorded.push(identifier);
      return true;
    },
  };
  const deps = {
    kube: { get, list, listAll: list },
    store,
    log: createLog({ app: 'test', level: 'error', format: 'text' }),
    metrics: createWorkerMetrics(createMetrics('test')),
    signal: new AbortController().signal,
    recorded: createRecordedVersions(),
    wakeActivity: () => undefined,
  };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- nothing else is used
  return { deps: deps as unknown as SyncDeps, requested, recorded };
}

it('continues with the other namespaces if one denies access', async () => {
  const { deps, recorded } = syncDeps();
  await compareWithCluster(deps);
  expect(recorded).toEqual(['web-open']);
});

it('continues after a namespace that times out, and fails at the end', async () => {
  const timeout = new KubeError({ operation: 'list pods', status: 504, reason: '', message: '' });
  const { deps, recorded } = syncDeps(timeout);
  await expect(compareWithCluster(deps)).rejects.toBe(timeout);
  expect(recorded).toEqual(['web-open']);
});

it('continues after an object that causes an unexpected error', async () => {
  const { deps, recorded } = syncDeps(new TypeError('unexpected content'));
  await compareWithCluster(deps);
  expect(recorded).toEqual(['web-open']);
  expect(await recheckDue(deps, 2)).toBe(false);
});

it('never reads objects of other installations', async () => {
  const { deps, requested } = syncDeps();
  await compareWithCluster(deps);
  await handleSync(deps, { namespace: 'foreign', name: 'web', resourceVersion: '' });
  expect([...requested]).toEqual([null, 'closed', 'open']);
});

it('rechecks a Deployment that its controller has not seen only if no watcher reports it', async () => {
  const { deps, requested } = syncDeps();
  const due = { namespace: 'open', identifier: 'web', adopted: null, isObserved: false };
  deps.store.takeDueRechecks = async () => [due];
  deps.recorded.note('open', 'web', '7');
  await recheckDue(deps, 2);
  expect(requested.delete('open')).toBe(true);
  await handleSync(deps, { namespace: 'open', name: 'web', resourceVersion: '7' });
  expect(await recheckDue(deps, 2)).toBe(true);
  expect([...requested]).toEqual([]);
  due.isObserved = true;
  await recheckDue(deps, 2);
  expect([...requested]).toEqual(['open']);
});

it('keeps to its concurrency in a large batch of rechecks', async () => {
  const { deps } = syncDeps();
  const due = { namespace: 'open', identifier: 'web', adopted: null, isObserved: true };
  const batches = [[due, due, due, due, due]];
  deps.store.takeDueRechecks = async () => batches.pop() ?? [];
  let running = 0;
  const runningAtStart: number[] = [];
  const get = async () => {
    running += 1;
    runningAtStart.push(running);
    await Promise.resolve();
    running -= 1;
    throw createForbiddenError('deployments');
  };
  await recheckDue({ ...deps, kube: { ...deps.kube, get } }, 2);
  expect(runningAtStart).toEqual([1, 2, 1, 2, 1]);
});
