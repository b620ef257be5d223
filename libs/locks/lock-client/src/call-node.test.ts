/** Calls without a session: which node is tried first, and which one next if it doesn't respond. */

import { status } from '@grpc/grpc-js';
import { LockScope } from '@windlass/lock-wire';
import {
  GetResponseSchema,
  ValidateResponseSchema,
  WatchResponseSchema,
} from '@windlass/proto/lock/v1';
import { describe, expect, it, vi } from 'vitest';
import { encodeMessage, type NodeCalls } from './call-node.ts';
import { watchLocks } from './changes.ts';
import { assembleClient, type LockClient } from './client.ts';
import { PreferredNode } from './preferred-node.ts';
import { readLock } from './reads.ts';
import { noLeader } from './testing/no-leader.ts';
import { ScriptedWorld, watched } from './testing/scripted.ts';

const addresses = ['a:1', 'b:1', 'c:1'];
const connectionRefused = 'connect ECONNREFUSED';
const untrusted = 'certificate has expired';

/** Only `serving` responds. The others can't be reached, because of `reason`. */
function nodes(world: ScriptedWorld, preferred: string, serving: string, reason: string) {
  const called: string[] = [];
  const call = (address: string) => {
    called.push(address);
    if (address === serving) return;
    const details = `No connection established. Last error: ${reason}`;
    throw Object.assign(new Error(details), { code: status.UNAVAILABLE, details });
  };
  async function* events(address: string) {
    await Promise.resolve();
    call(address);
    yield encodeMessage(WatchResponseSchema, { index: 7n, gap: true });
  }
  const calls: NodeCalls = {
    scope: LockScope.Regional,
    addresses,
    runtime: world.runtime,
    callDeadlineMs: 10_000,
    closing: new AbortController().signal,
    preferred: new PreferredNode(addresses, () => preferred),
    transport: {
      open: () => {
        throw new Error('no sessions in this test');
      },
      call: async (address) => {
        await Promise.resolve();
        call(address);
        return encodeMessage(GetResponseSchema, {});
      },
      stream: (address) => ({
        messages: events(address),
        cancel: vi.fn<() => void>(),
        giveUpConnection: vi.fn<() => void>(),
      }),
      close: () => undefined,
    },
  };
  return { called, calls };
}

describe('a node that does not respond', () => {
  it.each([
    ['', ['a:1', 'b:1', 'c:1', 'a:1']],
    ['b:1', ['b:1', 'c:1', 'a:1', 'b:1']],
    ['leader:1', ['leader:1', 'a:1', 'b:1', 'c:1']],
  ])('is retried after all other nodes (preferred: %j)', async (preferred, order) => {
    const world = new ScriptedWorld();
    const { called, calls } = nodes(world, preferred, 'none', connectionRefused);
    void watched(readLock(calls, 'k'));
    await world.pass(1_000);
    expect(called.slice(0, 4)).toEqual(order);
  });
});

describe('a client whose first address is down', () => {
  type Call = (client: LockClient) => Promise<unknown>;
  const operations: Readonly<Record<string, Call>> = {
    get: (client) => client.get('k'),
    validate: (client) => client.validate('k', 1),
    list: (client) => client.list().next(),
    forceRelease: (client) => client.forceRelease('k', { token: 1, reason: 'test' }),
    watch: (client) => client.watch().next(),
  };

  async function callTwice(call: Call): Promise<readonly string[]> {
    const world = new ScriptedWorld();
    const { called, calls } = nodes(world, '', 'b:1', connectionRefused);
    const client = assembleClient({ addresses }, calls.transport, world.runtime);
    void watched(call(client));
    await world.pass(1_000);
    void watched(call(client));
    await world.pass(1_000);
    return called;
  }

  it.each(Object.entries(operations))('remembers the node that served %s', async (_, call) => {
    expect(await callTwice(call)).toEqual(['a:1', 'b:1', 'b:1']);
  });

  it('moves on after a call that it must not retry', async () => {
    const called = await callTwice((client) => client.forceRelease('k', { reason: 'test' }));
    expect(called).toEqual(['a:1', 'b:1']);
  });
});

it.each([true, false])('validate() returns a plain %s, which is safe in an if', async (valid) => {
  const world = new ScriptedWorld();
  const { transport } = nodes(world, '', 'a:1', connectionRefused).calls;
  vi.spyOn(transport, 'call').mockResolvedValue(encodeMessage(ValidateResponseSchema, { valid }));
  const client = assembleClient({ addresses }, transport, world.runtime);
  expect(await client.validate('k', 1)).toBe(valid);
});

it("reports a node's reason, even if the last attempt hits the deadline", async () => {
  const world = new ScriptedWorld();
  const { calls } = nodes(world, '', 'none', connectionRefused);
  const late = { code: status.DEADLINE_EXCEEDED, details: 'Deadline exceeded' };
  vi.spyOn(calls.transport, 'call')
    .mockRejectedValueOnce(noLeader())
    .mockRejectedValue(Object.assign(new Error(late.details), late));
  const read = watched(readLock(calls, 'k'));
  await world.pass(calls.callDeadlineMs);
  expect(read.error()).toMatchObject({ code: 'Unavailable', message: 'no leader' });
});

describe('a node whose certificate is not accepted', () => {
  const operations: Readonly<Record<string, (calls: NodeCalls) => Promise<unknown>>> = {
    'a read': (calls: NodeCalls) => readLock(calls, 'k'),
    'a watch': (calls: NodeCalls) => watchLocks(calls, { afterIndex: 1 }).next(),
  };

  it.each(Object.entries(operations))('sends %s to another node', async (_, call) => {
    const world = new ScriptedWorld();
    const { calls } = nodes(world, 'b:1', 'a:1', untrusted);
    const result = watched(call(calls));
    await world.pass(1_000);
    expect([result.state(), result.error()]).toEqual(['resolved', null]);
  });

  it.each(Object.entries(operations))(
    'ends %s if no other certificate is accepted',
    async (_, call) => {
      const world = new ScriptedWorld();
      const { called, calls } = nodes(world, 'b:1', 'none', untrusted);
      const result = watched(call(calls));
      await world.pass(1_000);
      expect(result.error()).toMatchObject({ code: 'Untrusted' });
      expect(called).toEqual(['b:1', 'c:1', 'a:1']);
    },
  );
});
