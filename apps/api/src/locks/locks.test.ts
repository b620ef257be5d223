import { create } from '@bufbuild/protobuf';
import { MemberRole, StatusResponseSchema } from '@windlass/proto/lock/v1/cluster';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { watchCluster } from './cluster-watch.ts';
import { type LockNodes, toNodeStatus } from './nodes.ts';
import { createSharedCalls } from './shared-calls.ts';

it('reports the last known state of the cluster while the nodes are slow', async () => {
  const stopping = new AbortController();
  onTestFinished(() => stopping.abort());
  const leader = create(StatusResponseSchema, {
    name: 'east/lockmgr-0',
    leaderId: 1n,
    waiterCount: 34n,
    members: [{ id: 1n, name: 'east/lockmgr-0', role: MemberRole.VOTER }],
    regions: [{ id: 'east', available: true }],
  });
  const statuses = vi.fn<LockNodes['statuses']>(() => Promise.resolve([toNodeStatus(leader)]));
  const watch = watchCluster({ statuses }, stopping.signal);
  const report = await watch.report();
  expect(report.summary).toBe('1 of 1 node is up, 34 clients waiting; GLOBAL: 1 of 1 region is up');
  statuses.mockReturnValue(new Promise(() => undefined));
  watch.clear();
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const late = watch.report();
  await vi.advanceTimersByTimeAsync(300);
  expect(await late).toEqual(report);
});

describe('a shared call', () => {
  it('never overlaps, and runs at most once every 2 s, even if it fails', async () => {
    let nowMs = 0;
    const calls = createSharedCalls<never>(() => nowMs);
    const load = vi.fn<() => Promise<never>>(() => Promise.reject(new Error('down')));
    const get = (atMs: number) => {
      nowMs = atMs;
      return expect(calls.get('a', load)).rejects.toThrow('down');
    };
    await Promise.all([get(0), get(5_000)]);
    expect(load).toHaveBeenCalledTimes(1);
    await get(5_000);
    await get(6_999);
    expect(load).toHaveBeenCalledTimes(2);
  });

  it('is rejected if 50 different calls are cached', async () => {
    const calls = createSharedCalls<null>(() => 0);
    const get = (question: number) => calls.get(String(question), () => Promise.resolve(null));
    await Promise.all(Array.from({ length: 50 }, (_, question) => get(question)));
    await expect(get(50)).rejects.toMatchObject({ code: 'rate-limited' });
    expect(await get(0)).toBeNull();
  });
});
