import type { DatabaseOperation } from '@windlass/database-store';
import { WindlassError } from '@windlass/errors';
import type { FastifyRequest } from 'fastify';
import { expect, it } from 'vitest';
import { testCaller } from '../testing/teams.ts';
import { createWaitSlots } from '../use-cases/wait-slots.ts';
import { waitForOperation } from './wait-for-operation.ts';

it('survives a failover of PostgreSQL: an accepted operation never gets a 503', async () => {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- nothing else is read
  const accepted = { id: '1', database: 'orders', endedAt: null } as DatabaseOperation;
  const finished = { ...accepted, endedAt: new Date(0) };
  let reads = 0;
  const getOperation = async () => {
    reads += 1;
    if (reads === 1) throw new WindlassError('unavailable', 'a failover');
    return finished;
  };
  const { signal } = new AbortController();
  const waits = createWaitSlots({
    feed: { listen: () => () => undefined },
    waitsMax: 1,
    timeoutMaxMs: 20_000,
    stopping: signal,
    monotonicMs: () => performance.now(),
    nowMs: Date.now,
  });
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- nothing else is read
  const request = { caller: testCaller('alice'), signal } as FastifyRequest;
  const query = { wait: 'ended', timeoutSeconds: 20 } as const;
  const reserve = () => waits.reserve('alice');
  expect(await waitForOperation({ getOperation }, request, accepted, query, reserve)).toBe(
    finished,
  );
});
