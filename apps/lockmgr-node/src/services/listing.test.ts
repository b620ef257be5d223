import { setImmediate as nextTurn } from 'node:timers/promises';
import { create } from '@bufbuild/protobuf';
import type { CallResponse } from '@windlass/lock-replica';
import { acquire, type Operation, release } from '@windlass/lock-wire';
import { ListRequestSchema } from '@windlass/proto/lock/v1';
import { expect, it, vi } from 'vitest';
import { LockCalls } from '../group/lock-calls.ts';
import { type NewMember, newMember } from '../testing/new-member.ts';
import { createListing } from './listing.ts';
import { TokenAges } from './token-ages.ts';

type Machine = NewMember['replica']['machine'];

function operate(machine: Machine, operation: Operation, sessionId = 9): void {
  const index = machine.appliedIndex + 1;
  const command = { kind: 'operation', sessionId, operation } as const;
  machine.apply({ index, term: 1 }, [command]);
}

const context = { signal: new AbortController().signal, onCancelled: () => undefined };
const request = create(ListRequestSchema, { pageSize: 100 });

/** A leader with so many locks that a page takes several turns. */
async function leaderWithLocks() {
  const { group, replica } = await newMember();
  const { machine } = replica;
  const keys = Array.from({ length: 6_000 }, (_, at) => `k${String(at).padStart(4, '0')}`);
  const opening = { kind: 'open-session', sessionId: 9, ttlMs: 1_000, clientName: '' } as const;
  machine.apply({ index: 1, term: 1 }, [opening]);
  for (const [at, key] of keys.entries()) operate(machine, acquire({ sequence: at + 1, key }));

  class CallsOfLeader extends LockCalls {
    override submit(): Promise<CallResponse> {
      return Promise.resolve({ kind: 'barrier', index: machine.appliedIndex });
    }
  }
  return { keys, machine, list: createListing(new CallsOfLeader(group), new TokenAges(() => 0)) };
}

it('continues to the next page when released locks shorten a page', async () => {
  const { keys, list, machine } = await leaderWithLocks();
  const listed = list(request, context);
  // The first slice is read at the end of the first turn. Then half of the page is released.
  await nextTurn();
  await nextTurn();
  for (const key of keys.slice(0, 50)) {
    const token = machine.get(key)?.holders[0]?.token ?? 0;
    operate(machine, release({ sequence: 0, key, token }));
  }
  const page = await listed;
  expect(page.locks.length).toBeLessThan(100);
  expect(page.nextPageToken).not.toBe('');
});

it('fills a page with locks that have waiters, however many have none', async () => {
  const { list, machine } = await leaderWithLocks();
  const opening = { kind: 'open-session', sessionId: 10, ttlMs: 1_000, clientName: '' } as const;
  machine.apply({ index: machine.appliedIndex + 1, term: 1 }, [opening]);
  for (const [index, key] of ['k4999', 'k0700', 'k3000'].entries()) {
    operate(machine, acquire({ sequence: index + 1, key, waitMs: 1_000 }), 10);
  }
  const page = (pageToken: string) =>
    list(create(ListRequestSchema, { pageSize: 2, waitedOnly: true, pageToken }), context);
  const first = await page('');
  expect(first.locks.map(({ key }) => key)).toEqual(['k0700', 'k3000']);
  expect(await page(first.nextPageToken)).toMatchObject({
    locks: [{ key: 'k4999' }],
    nextPageToken: '',
  });
});

it('reads pages for concurrent callers one at a time', async () => {
  const { list, machine } = await leaderWithLocks();
  const scans = vi.spyOn(machine, 'scan');
  const cancelled = { ...context, signal: AbortSignal.abort(new Error('cancelled')) };
  const pages = [list(request, context), list(request, cancelled), list(request, context)];
  const settled = Promise.allSettled(pages);
  await nextTurn();
  expect(scans).toHaveBeenCalledTimes(1);
  const states = (await settled).map(({ status }) => status);
  expect(states).toEqual(['fulfilled', 'rejected', 'fulfilled']);
});
