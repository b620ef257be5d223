/** Where a stream of changes continues after a disconnect. */
import { LockScope } from '@windlass/lock-wire';
import { expect, it } from 'vitest';
import type { NodeCalls } from './call-node.ts';
import { follow } from './follow.ts';
import { PreferredNode } from './preferred-node.ts';
import { noLeader } from './testing/no-leader.ts';
import { ScriptedWorld } from './testing/scripted.ts';

/**
 * Returns the addresses that follow() tries. Each node sends `first` immediately, and reports a
 * missing leader after `servedMs`.
 */
async function listAttempts(
  servedMs: number,
  first: readonly Uint8Array[],
): Promise<readonly string[]> {
  const world = new ScriptedWorld();
  const { runtime } = world;
  const stop = new AbortController();
  const addresses: string[] = [];
  async function* messages() {
    yield* first;
    await new Promise<void>((resolve) => void runtime.after(servedMs, resolve));
    throw noLeader();
  }
  const nodes = ['a:1', 'b:1', 'c:1'];
  const calls: NodeCalls = {
    scope: LockScope.Regional,
    addresses: nodes,
    runtime,
    callDeadlineMs: 10_000,
    closing: new AbortController().signal,
    preferred: new PreferredNode(nodes, () => ''),
    transport: {
      open: () => {
        throw new Error('no sessions in this test');
      },
      call: () => Promise.reject(new Error('no calls in this test')),
      stream: (address) => {
        addresses.push(address);
        if (addresses.length === 4) stop.abort();
        return { messages: messages(), cancel: () => undefined, giveUpConnection: () => undefined };
      },
      close: () => undefined,
    },
  };
  const followed = { path: '/', request: () => new Uint8Array() };
  const following = (async () => {
    for await (const _ of follow(calls, { ...followed, signal: stop.signal })) continue;
  })();
  for (let passed = 0; passed < 4; passed += 1) await world.pass(servedMs + 1_000);
  await following;
  return addresses;
}

const message = new Uint8Array(1);

it.each([
  ['that reports changes', 5_000, [message]],
  ['that was idle for an hour', 3_600_000, [message]],
  ['that only reports a missing leader, for minutes', 40_000, []],
])('continues with the next node after a node %s', async (_, ms, first) => {
  expect(await listAttempts(ms, first)).toEqual(['a:1', 'b:1', 'c:1', 'a:1']);
});
