import { getDriver } from '@windlass/database-model';
import type { DatabaseLease } from '@windlass/database-store';
import { expect, it, vi } from 'vitest';
import { type ExecuteDeps, executePlan } from './execute-plan.ts';

it.each([
  [true, 'written', 1],
  [false, 'lease-lost', 0],
])('deletes a resource only while it holds the lease: %s', async (isHeld, kind, deletions) => {
  const remove = vi.fn<() => Promise<null>>(async () => null);
  const deps = { kube: { delete: remove }, store: { renewLease: async () => isHeld } };
  const object = { metadata: { name: 'orders-x7k2p', namespace: 'default' } };
  const { resource } = getDriver('postgres', 'kubedb');
  const plan = { writes: [{ verb: 'delete', kind: resource, object }], update: null } as const;
  const result = await executePlan(deps as unknown as ExecuteDeps, {} as DatabaseLease, plan);
  expect(result.kind).toBe(kind);
  expect(remove).toHaveBeenCalledTimes(deletions);
});
