import type { LeasedRevision } from '@windlass/deployment-store';
import { KubeError } from '@windlass/kube';
import { expect, it, vi } from 'vitest';
import { deleteVolumeClaims, type VolumeClaimDeps } from './delete-volume-claims.ts';

const spec = { volumes: [{ name: 'a', persistentVolumeClaim: { claimName: 'data' } }] };
const managed = { 'app.kubernetes.io/managed-by': 'windlass' };
const other = { identifier: 'api', spec };
const toPod = (owner: string, labels = {}) => ({
  metadata: {
    labels: { ...labels, 'pod-template-hash': 'h' },
    ownerReferences: [{ name: `${owner}-h` }],
  },
  spec,
});

const toLabels = (deployment: string) => ({
  'windlass.dev/volume-claim': 'true',
  'windlass.dev/listed-by': deployment,
});
const claims = [
  { metadata: { name: 'data', labels: toLabels('web') } },
  { metadata: { name: 'taken-over', labels: toLabels('api') } },
  { metadata: { name: 'foreign' } },
];

it.each<[string, boolean, Record<string, unknown>]>([
  ['its own spec and pod', true, { specs: [{ identifier: 'web', spec }], pods: [toPod('web')] }],
  ['the pod of its job', true, { pods: [toPod('job', { 'windlass.dev/request': 'r' })] }],
  ['the pod of a deleted deployment', true, { pods: [toPod('api', managed)] }],
  ['a spec that is being deleted', true, { specs: [{ ...other, isDeleting: true }] }],
  ['another spec', false, { specs: [other] }],
  ['a foreign pod', false, { pods: [toPod('backup')] }],
  [
    'the old pod of another deployment',
    false,
    { pods: [toPod('api', managed)], deployments: [{ metadata: { name: 'api' } }] },
  ],
  [
    'a stopped Deployment',
    false,
    { deployments: [{ metadata: {}, spec: { template: { spec } } }] },
  ],
  ['a lost lease', false, { isLost: true }],
  ['no permission', false, { isDenied: true }],
])('with %s, deletes the claim and waits: %s', async (_case, deletes, world) => {
  const deleted: string[] = [];
  const kube = {
    listAll: async ({ plural }: { plural: string }) => ({ items: world[plural] ?? [] }),
    listMetadata: async () => claims,
    delete: async (_resource: unknown, { name }: { name: string }) => {
      const message = 'x is forbidden: User "w" cannot delete resource "persistentvolumeclaims"';
      const denial = { operation: 'delete', status: 403, reason: 'Forbidden', message };
      if (world['isDenied']) throw new KubeError({ ...denial, about: 'object' });
      deleted.push(name);
      return { metadata: { name } };
    },
  };
  const addWarnings =
    vi.fn<(claim: unknown, warnings: readonly { message: string }[]) => Promise<void>>();
  const revisions = { addWarnings, listSpecs: async () => world['specs'] ?? [] };
  const deps = { kube, revisions, holdsLease: async () => !world['isLost'] };
  const revision = { identifier: 'web', patch: { deletesVolumeClaims: ['foreign'] } };
  const { kind } = await deleteVolumeClaims(
    deps as unknown as VolumeClaimDeps,
    revision as LeasedRevision,
  );
  expect([kind, deleted]).toEqual(deletes ? ['transient', ['data']] : ['done', []]);
  expect(addWarnings).toHaveBeenCalledTimes(deletes || world['isLost'] ? 0 : 1);
});
