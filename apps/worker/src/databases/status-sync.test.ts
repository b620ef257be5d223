import type { KnownResource } from '@windlass/database-store';
import { KubeError } from '@windlass/kube';
import { expect, it } from 'vitest';
import { requestMissedChecks } from './status-sync.ts';

const orders: KnownResource = {
  id: 'orders-id',
  namespace: 'shop',
  resourceName: 'orders',
  engine: 'postgres',
  operator: 'cloudnative-pg',
  resourceVersion: '7',
  health: 'healthy',
};

function failWith(status: number, message: string): () => Promise<never> {
  return () => Promise.reject(new KubeError({ operation: 'list', status, reason: '', message }));
}
const denied = failWith(403, 'clusters is forbidden: User "worker" cannot list resource');
const unavailable = failWith(503, 'unavailable');

/** One sync, in a cluster that has only CloudNativePG. `listVersion` is the version of `orders`. */
async function sync(known: readonly KnownResource[], listVersion: () => Promise<string>) {
  const requested: string[] = [];
  const warnings: string[] = [];
  const deps = {
    settings: { statusSyncIntervalSeconds: 30 },
    log: { warn: (event: string) => warnings.push(event) },
    store: {
      listKnownResources: async () => known,
      recordReading: async () => undefined,
      requestChecks: async (ids: readonly string[]) => requested.push(...ids),
    },
    kube: {
      serves: async ({ plural }: { plural: string }) => plural === 'clusters',
      listMetadata: async () => [
        { metadata: { name: 'orders', namespace: 'shop', resourceVersion: await listVersion() } },
      ],
    },
  };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- nothing else is used
  const syncDeps = deps as unknown as Parameters<typeof requestMissedChecks>[0];
  const isComplete = await requestMissedChecks(syncDeps, new AbortController().signal);
  return { isComplete, requested, warnings };
}

it('requests a check of a database whose resource has changed or is gone', async () => {
  const gone = { ...orders, id: 'gone-id', resourceName: 'gone' };
  expect(await sync([orders], async () => '7')).toMatchObject({ isComplete: true, requested: [] });
  expect(await sync([orders, gone], async () => '8')).toEqual({
    isComplete: true,
    requested: ['orders-id', 'gone-id'],
    warnings: [],
  });
});

it('is incomplete if a list fails, and requests no checks for that kind', async () => {
  expect(await sync([orders], unavailable)).toEqual({
    isComplete: false,
    requested: [],
    warnings: ['databases_unseen'],
  });
});

it('only needs the permission for a kind if there is a database of that kind', async () => {
  expect(await sync([], denied)).toEqual({ isComplete: true, requested: [], warnings: [] });
  expect(await sync([orders, { ...orders, id: 'other-id' }], denied)).toEqual({
    isComplete: false,
    requested: [],
    warnings: ['databases_unseen'],
  });
});
