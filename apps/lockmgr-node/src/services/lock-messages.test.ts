import { LockMachine } from '@windlass/lock-machine';
import { acquire, waitForever } from '@windlass/lock-wire';
import { expect, it } from 'vitest';
import { toLockMessage } from './lock-messages.ts';
import { TokenAges } from './token-ages.ts';

it('shows the session IDs of holders and waiters only on request', () => {
  const machine = new LockMachine();
  const commands = [1, 2].flatMap((sessionId) => {
    const operation = acquire({ sequence: 1, key: 'a', waitMs: waitForever });
    return [
      { kind: 'open-session', sessionId, ttlMs: 1_000, clientName: '' },
      { kind: 'operation', sessionId, operation },
    ] as const;
  });
  machine.apply({ index: 1, term: 1 }, commands);
  const listSessionIds = (showsSessions: boolean) => {
    const ages = new TokenAges(() => 0);
    const { holders, waiters } = toLockMessage('a', machine.get('a'), showsSessions, ages);
    return [...holders, ...waiters].map(({ sessionId }) => sessionId);
  };
  expect(listSessionIds(true)).toEqual([1n, 2n]);
  expect(listSessionIds(false)).toEqual([0n, 0n]);
});
