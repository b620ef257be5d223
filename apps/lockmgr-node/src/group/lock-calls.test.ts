import { LockCode } from '@windlass/lock-wire';
import { MessageKind } from '@windlass/raft';
import { expect, it, onTestFinished, vi } from 'vitest';
import { fromLeader, groupWithoutReplica, newMember } from '../testing/new-member.ts';
import { LockCalls } from './lock-calls.ts';

it('also notifies calls that arrive after shutdown has begun', () => {
  const calls = new LockCalls(groupWithoutReplica);
  const notified: LockCode[] = [];
  calls.onInterrupt(({ code }) => notified.push(code));
  calls.onInterrupt(({ code }) => notified.push(code))();
  calls.shutDown();
  expect(notified).toEqual([LockCode.Unavailable]);
  calls.onInterrupt(({ code }) => notified.push(code));
  expect(notified).toEqual([LockCode.Unavailable, LockCode.Unavailable]);
});

it('reports a new leader, but not its heartbeats', async () => {
  const { group, replica, runner } = await newMember();
  const listener = vi.fn<() => void>();
  new LockCalls(group).onNewLeader(listener);
  for (const nowMs of [1, 2]) {
    replica.receive(fromLeader({ kind: MessageKind.Heartbeat }));
    runner.deliver(replica.turn(nowMs));
  }
  expect(listener).toHaveBeenCalledOnce();
});

it('shares one poll among all calls that wait for a leader', async () => {
  const { group } = await newMember();
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const calls = new LockCalls(group);
  const context = { signal: new AbortController().signal, onCancelled: () => undefined };
  const waiting = Promise.allSettled([1, 2, 3].map(() => calls.leaderAddress(context)));
  expect(vi.getTimerCount()).toBe(1);
  calls.shutDown();
  await vi.advanceTimersByTimeAsync(30_000);
  expect((await waiting).map(({ status }) => status)).toEqual(['rejected', 'rejected', 'rejected']);
});
