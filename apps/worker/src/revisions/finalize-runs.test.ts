import { expect, it } from 'vitest';
import { finalizeExpiredRuns } from './finalize-runs.ts';
import type { JobDeps } from './release-jobs.ts';

it('keeps the Job of a run for ten minutes after its deletion', async () => {
  const finalizers = ['windlass.dev/result', 'other'];
  const patches: object[] = [];
  const kube = {
    listMetadata: async () => [
      { metadata: { name: 'running', finalizers } },
      { metadata: { name: 'recent', finalizers, deletionTimestamp: '2030-01-01T00:01:00Z' } },
      { metadata: { name: 'old', finalizers, deletionTimestamp: '2030-01-01T00:00:00Z' } },
    ],
    mergePatch: async (_resource: unknown, key: object, patch: object) =>
      patches.push({ ...key, ...patch }),
  };
  const nowMs = Date.parse('2030-01-01T00:10:00Z');
  await finalizeExpiredRuns({ kube } as unknown as JobDeps, 'shop', nowMs);
  expect(patches).toMatchObject([{ name: 'old', metadata: { finalizers: ['other'] } }]);
});
