import { annotationNames } from '@windlass/deployment-model';
import { fieldManager } from '@windlass/kube';
import { type Deployment, labelNames } from '@windlass/kube-model';
import { createLog, createMetrics } from '@windlass/telemetry';
import { expect, it, vi } from 'vitest';
import { createWorkerMetrics } from '../metrics.ts';
import { handleSync, recordWritten, type SyncDeps, syncPresent } from './handle-sync.ts';
import { createRecordedVersions } from './recorded-versions.ts';

/** A Deployment whose revision `manager` has set to 1, after revision 2 has finished. */
function olderBy(manager: string): Deployment {
  const { revision } = annotationNames;
  return {
    metadata: {
      name: 'web',
      namespace: 'shop',
      uid: 'web',
      resourceVersion: '7',
      creationTimestamp: '2031-01-01T00:00:00Z',
      generation: 1,
      labels: { [labelNames.managedBy]: 'windlass' },
      annotations: { [revision]: '1' },
      managedFields: [
        { manager, fieldsV1: { 'f:metadata': { 'f:annotations': { [`f:${revision}`]: {} } } } },
      ],
    },
    spec: { replicas: 1, selector: {}, template: {} },
    status: { observedGeneration: 1, replicas: 1, updatedReplicas: 1 },
  };
}

/** Syncs `first`, while another read returns `again`. Returns the revisions that were reopened. */
async function reopenedBy(first: Deployment, again: Deployment): Promise<readonly number[]> {
  const reopened: number[] = [];
  const list = async () => ({ items: [], resourceVersion: '9', continue: null });
  const deps = {
    kube: { get: async () => again, list, listAll: list },
    store: {
      recordObserved: async () => true,
      compareRevision: async () => ({ kind: 'older', finishedRevision: 2 }),
      reopenRevision: async (_identifier: string, revision: number) => {
        reopened.push(revision);
        return true;
      },
    },
    log: createLog({ app: 'test', level: 'error', format: 'text' }),
    metrics: createWorkerMetrics(createMetrics('test')),
    signal: new AbortController().signal,
    recorded: createRecordedVersions(),
    wakeActivity: () => undefined,
  };
  const holder = { namespace: 'shop', identifier: 'web', adopted: null };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- nothing else is used
  await syncPresent(deps as unknown as SyncDeps, holder, first);
  return reopened;
}

it('applies the newest revision again after a late write of an older one', async () => {
  expect(await reopenedBy(olderBy(fieldManager), olderBy(fieldManager))).toEqual([2]);
});

it('keeps a revision that kubectl has restored, even if this happens during the read', async () => {
  const undone = olderBy('kubectl-rollout');
  expect(await reopenedBy(undone, undone)).toEqual([]);
  expect(await reopenedBy(olderBy(fieldManager), undone)).toEqual([]);
});

it.each([
  { isSaved: true, reads: 0 },
  { isSaved: false, reads: 1 },
])('waits for the row of its own write, before it reads again: %o', async ({ isSaved, reads }) => {
  const findHolder = vi.fn<() => Promise<null>>(async () => null);
  const recordObserved = async () => isSaved || Promise.reject(new Error('PostgreSQL is down'));
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- nothing else is used
  const deps = {
    store: { findHolder, recordObserved },
    log: createLog({ app: 'test', level: 'error', format: 'text' }),
    recorded: createRecordedVersions(),
    wakeActivity: () => undefined,
  } as unknown as SyncDeps;
  const holder = { namespace: 'shop', identifier: 'web', adopted: null };
  await Promise.all([
    recordWritten(deps, holder, { ...olderBy(fieldManager), status: {} }),
    handleSync(deps, { namespace: 'shop', name: 'web', resourceVersion: '7' }),
  ]);
  expect(findHolder).toHaveBeenCalledTimes(reads);
  expect(deps.recorded.pending.size).toBe(0);
});
