import { describe, expect, it } from 'vitest';
import type { Cluster } from './cluster.ts';
import { buildInstanceStatus, needsRestart } from './status.ts';

const status = {
  currentPrimary: 'orders-1',
  targetPrimary: 'orders-1',
  cloudNativePGOperatorHash: 'abc',
};
const cluster: Cluster = {
  metadata: { name: 'orders', uid: '7f1c' },
  spec: { postgresql: { parameters: { work_mem: '8MB', max_connections: '100' } } },
  status,
};
const primary = {
  podName: 'orders-1',
  podUid: '1',
  startedWith: { max_connections: '100' },
  isPrimaryUp: true,
};
const replica = { ...primary, podName: 'orders-2', podUid: '2' };

describe('the status of an instance', () => {
  it('shows one primary, and replicas that are up to date and receive from it', () => {
    const [first, second] = [
      buildInstanceStatus(cluster, primary),
      buildInstanceStatus(cluster, replica),
    ];
    expect(first).toMatchObject({ isPrimary: true, isWalReceiverActive: false, timeLineID: 1 });
    expect(second).toMatchObject({ isPrimary: false, isWalReceiverActive: true });
    expect(second).toMatchObject({ receivedLsn: expect.stringMatching(/^0\/3/) });
    for (const same of ['systemID', 'executableHash', 'loadedConfigurationHash'])
      expect(first).toHaveProperty(same, Reflect.get(second, same));
  });

  it.each([
    ['the primary is down', 'orders-1', false],
    ['a failover waits for it', 'pending', true],
  ])('shows that a replica receives nothing while %s', (_name, targetPrimary, isPrimaryUp) => {
    const changed = { ...cluster, status: { ...status, targetPrimary } };
    const seen = buildInstanceStatus(changed, { ...replica, isPrimaryUp });
    expect(seen).toMatchObject({ isWalReceiverActive: false });
  });

  it('requests a restart only if PostgreSQL requires it', () => {
    expect(buildInstanceStatus(cluster, primary)).toMatchObject({ pendingRestart: false });
    expect(buildInstanceStatus(cluster, { ...primary, startedWith: {} })).toMatchObject({
      pendingRestart: true,
    });
    expect(needsRestart({ work_mem: '4MB' }, { work_mem: '8MB' })).toBe(false);
    expect(needsRestart({ shared_buffers: '128MB' }, {})).toBe(true);
  });
});
