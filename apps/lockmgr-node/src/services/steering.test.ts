import { LockScope } from '@windlass/lock-wire';
import { expect, it } from 'vitest';
import { createSteering, type Position } from './steering.ts';

const busyClient = {
  authority: 'lockmgr:9090',
  connections: 1,
  intervalMs: 100,
  method: 'acquire',
  position: 'follower' as Position,
  scope: LockScope.Regional as LockScope,
};

/** The number of the first call after which the client should reconnect, or null. */
function findLastCall(changes: Partial<typeof busyClient>): number | null {
  const { connections, intervalMs, position, scope, ...call } = { ...busyClient, ...changes };
  const opened = Array.from({ length: connections }, () => ({}));
  let calls = 0;
  const shouldReconnect = createSteering({
    address: 'lockmgr-1:9090',
    getPosition: () => position,
    monotonicMs: () => calls * intervalMs,
    scope,
  });
  for (calls = 1; calls <= 2_000; calls += 1) {
    if (opened.some((connection) => shouldReconnect({ ...call, connection }))) return calls;
  }
  return null;
}

it.each([
  ['a busy client of a follower', {}, 50],
  ['each connection by its own calls', { connections: 10 }, 50],
  ['a very busy client, but only after a second', { intervalMs: 1 }, 1_001],
  ['any client after a second without a leader', { position: 'leaderless', method: 'get' }, 11],
  ['any client of a node that is no member', { position: 'no member', method: 'get' }, 1],
] as const)('sends away %s', (_what, changes, calls) => {
  expect(findLastCall(changes)).toBe(calls);
});

it.each([
  ['of the leader', { position: 'leader' }],
  ['that only renews its session', { method: 'renewSession', intervalMs: 3_300 }],
  ['that only reads', { method: 'list' }],
  ['that has dialed this node', { authority: 'lockmgr-1:9090' }],
  ['of global locks', { scope: LockScope.Global }],
] as const)('keeps a client %s', (_what, changes) => {
  expect(findLastCall(changes)).toBeNull();
});
