import { required } from '@windlass/base';
import { LockMachine } from '@windlass/lock-machine';
import { acquire, LockMode, waitForever } from '@windlass/lock-wire';
import { expect, it } from 'vitest';
import { toGrant, toLockMessage } from './lock-messages.ts';
import { TokenAges } from './token-ages.ts';

it('a grant reports the mode actually held, which can be stronger than requested', () => {
  const machine = new LockMachine();
  const opened = { kind: 'open-session', sessionId: 1, ttlMs: 1_000, clientName: '' } as const;
  machine.apply({ index: 1, term: 1 }, [opened]);
  let sequence = 0;
  const take = (key: string, mode: LockMode) => {
    sequence += 1;
    const operation = acquire({ sequence, key, mode });
    const command = {
      kind: 'operation',
      sessionId: 1,
      operation,
      acknowledgedSequence: 0,
    } as const;
    const { results } = machine.apply({ index: sequence + 1, term: 1 }, [command]);
    const { mode: held, holdCount } = toGrant(operation, required(results[0], 'a result').result);
    return { held, holdCount };
  };
  expect(take('a', LockMode.Exclusive)).toEqual({ held: LockMode.Exclusive, holdCount: 1 });
  expect(take('a', LockMode.Shared)).toEqual({ held: LockMode.Exclusive, holdCount: 2 });
  expect(take('b', LockMode.Shared)).toEqual({ held: LockMode.Shared, holdCount: 1 });
});

it('shows the session IDs of holders and waiters only on request', () => {
  const machine = new LockMachine();
  const commands = [1, 2].flatMap((sessionId) => {
    const operation = acquire({ sequence: 1, key: 'a', waitMs: waitForever });
    return [
      { kind: 'open-session', sessionId, ttlMs: 1_000, clientName: '' },
      { kind: 'operation', sessionId, operation, acknowledgedSequence: 0 },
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
