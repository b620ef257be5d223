import { defaultSpec, type Operator } from '@windlass/database-model';
import type { ReconciledDatabase } from '@windlass/database-store';
import { KubeError } from '@windlass/kube';
import { createLog } from '@windlass/telemetry';
import { expect, it } from 'vitest';
import { createClusterReader } from './read-cluster.ts';
import { type ReconcileDeps, reconcileAll } from './reconcile-all.ts';

const log = createLog({ app: 'test', level: 'error', format: 'text' });
const spec = { ...defaultSpec, version: '17' };

/** Both databases should have one replica, but have three. */
async function reconcileWithout(isDown: (group: string) => boolean, rejected = '') {
  const rows = (['kubedb', 'cloudnative-pg'] as const).map((operator: Operator) => ({
    database: {
      name: operator,
      resourceName: operator,
      engine: 'postgres',
      operator,
      spec,
      driftPolicy: {},
    },
    fixes: 0,
    lastFixAt: null,
  }));
  const respond = <Value>(group: string, value: Value): Value => {
    if (!isDown(group)) return value;
    throw new KubeError({ operation: 'list', status: 503, reason: '', message: 'unavailable' });
  };
  const kube = {
    serves: async ({ group, plural }: { group: string; plural: string }) =>
      respond(group, ['postgreses', 'clusters'].includes(plural)),
    list: async ({ group, plural }: { group: string; plural: string }) => {
      const metadata = { resourceVersion: '1' };
      const items = {
        postgreses: [{ metadata: { ...metadata, name: 'kubedb' }, spec: { replicas: 3 } }],
        clusters: [{ metadata: { ...metadata, name: 'cloudnative-pg' }, spec: { instances: 3 } }],
      }[plural];
      return respond(group, { items: items ?? [], continue: null });
    },
  };
  const fixed: string[] = [];
  const deps = {
    store: {
      listSettled: async (after: string | null) => (after === null ? rows : []),
      startFix: async (_term: string, { name }: ReconciledDatabase['database']) => {
        if (name === rejected) throw new Error('the row violates a constraint');
        fixed.push(name);
        return null;
      },
    },
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- nothing else is used
    readCluster: createClusterReader(kube as unknown as Parameters<typeof createClusterReader>[0]),
    log,
    settings: { operationDeadlineMs: 1_000 },
    signal: new AbortController().signal,
  };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- nothing else is used
  const { unseen } = await reconcileAll(deps as unknown as ReconcileDeps, '1');
  return { fixed, unseen };
}

it.each([
  ['an API service of one operator', 'kubedb.com', ['cloudnative-pg']],
  ["the API service of an operator's requests", 'ops.kubedb.com', ['cloudnative-pg']],
  ['the API service of the other operator', 'postgresql.cnpg.io', ['kubedb']],
  ['the whole cluster', '', []],
])(
  'repairs the databases it can read without %s, and counts the rest',
  async (_what, down, repaired) => {
    const { fixed, unseen } = await reconcileWithout((group) => down === '' || group === down);
    expect({ fixed, unseen }).toEqual({ fixed: repaired, unseen: 2 - repaired.length });
  },
);

it('continues after a failed repair, and counts the affected database', async () => {
  const found = await reconcileWithout(() => false, 'kubedb');
  expect(found).toEqual({ fixed: ['cloudnative-pg'], unseen: 1 });
});
