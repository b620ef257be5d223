import { KubeError } from '@windlass/kube';
import type { ObjectMeta } from '@windlass/kube-model';
import { expect, it } from 'vitest';
import { createBoundaryReader } from './boundaries.ts';

const enforcing = (level: string) => ({ 'pod-security.kubernetes.io/enforce': level });
const objects: Readonly<Record<string, readonly ObjectMeta[]>> = {
  namespaces: [
    { name: 'bare' },
    { name: 'complete', labels: enforcing('baseline') },
    { name: 'privileged', labels: enforcing('privileged') },
    { name: 'waived', annotations: { 'windlass.dev/waived-boundaries': 'pod-security, quota' } },
    { name: 'deleted', deletionTimestamp: '2027-01-01T00:00:00Z' },
    { name: 'shared' },
  ],
  resourcequotas: [{ namespace: 'complete' }, { namespace: 'privileged' }],
  networkpolicies: [{ namespace: 'complete' }, { namespace: 'privileged' }],
};
const teams = { all: ['bare'], findTeam: (name: string) => (name === 'shared' ? null : name) };

function setUp(denied = '') {
  const state = { nowMs: 0, lists: 0 };
  const listMetadata = async ({ plural }: { readonly plural: string }) => {
    state.lists += 1;
    if (plural === denied)
      throw new KubeError({ operation: 'list', status: 403, reason: 'Forbidden', message: '' });
    return (objects[plural] ?? []).map((metadata) => ({ metadata }));
  };
  const read = createBoundaryReader(
    { listMetadata },
    () => teams,
    () => state.nowMs,
  );
  return { state, read };
}

it('reports what a team lacks, and suggests a waiver that keeps the earlier ones', async () => {
  const problems = await setUp().read();
  expect(problems.map(({ name, title }) => `${name}: ${title}`)).toEqual([
    'bare: The namespace lacks Pod Security, a ResourceQuota and a NetworkPolicy',
    'privileged: The namespace lacks Pod Security',
    'waived: The namespace lacks a NetworkPolicy',
  ]);
  expect(problems[2]?.advice).toContain('=pod-security,quota,network-policy`');
});

it("doesn't report what it can't read", async () => {
  expect(await setUp('namespaces').read()).toEqual([]);
  const [bare] = await setUp('resourcequotas').read();
  expect(bare?.title).toBe('The namespace lacks Pod Security and a NetworkPolicy');
});

it('makes three lists in 10 seconds', async () => {
  const { state, read } = setUp();
  await read();
  await read();
  expect(state.lists).toBe(3);
  state.nowMs = 10_000;
  await read();
  expect(state.lists).toBe(6);
});
