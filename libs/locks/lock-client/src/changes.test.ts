/** What watch() and observe() report before, during and after an outage. */
import { status } from '@grpc/grpc-js';
import { pause } from '@windlass/base';
import { ObserveResponseSchema, WatchResponseSchema } from '@windlass/proto/lock/v1';
import { describe, expect, it } from 'vitest';
import { encodeMessage } from './call-node.ts';
import { assembleClient, type LockClient } from './client.ts';
import { staleAfterMs, tokenRenewalWaitMs } from './session/limits.ts';
import { noLeader } from './testing/no-leader.ts';
import { ScriptedWorld, watched } from './testing/scripted.ts';
import type { Transport } from './transport.ts';

/** The runbook for a lost quorum stops all nodes for this long. */
const outageMs = 300_000;

const toError = (code: status, details: string) =>
  Object.assign(new Error(details), { code, details });
const refused = toError(status.UNAVAILABLE, 'connect ECONNREFUSED');
const leader = (term: bigint) => encodeMessage(ObserveResponseSchema, { term });
const progress = (index: bigint) => encodeMessage(WatchResponseSchema, { index });

/** The message that the nodes keep sending, the error of all their streams, or no response. */
type NodeState = Uint8Array | Error | 'silent';

function start(read: (client: LockClient, signal: AbortSignal) => AsyncIterable<unknown>) {
  const world = new ScriptedWorld();
  let state: NodeState = 'silent';
  async function* respond(cancelled: AbortSignal) {
    while (!cancelled.aborted) {
      if (state instanceof Error) throw state;
      if (state !== 'silent') yield state;
      await pause(500, cancelled, world.runtime.after);
    }
  }
  const transport: Transport = {
    open: () => expect.unreachable(),
    call: () => Promise.reject(refused),
    stream: () => {
      const cancelled = new AbortController();
      const cancel = () => cancelled.abort();
      return { messages: respond(cancelled.signal), cancel, giveUpConnection: cancel };
    },
    close: () => undefined,
  };
  const client = assembleClient({ addresses: ['a:1', 'b:1'] }, transport, world.runtime);
  const stop = new AbortController();
  const items: unknown[] = [];
  const collect = async () => {
    for await (const item of read(client, stop.signal)) items.push(item);
  };
  /** Returns what the caller gets while the nodes are in this state. */
  const during = async (next: NodeState, durationMs = staleAfterMs + 500) => {
    state = next;
    await world.pass(durationMs);
    return items.splice(0);
  };
  return { client, during, loop: watched(collect()), stop, world };
}

const observe = () => start((client, signal) => client.observe('boss', { signal }));
const watch = () => start((client, signal) => client.watch({ signal }));

describe.each<[string, NodeState, string]>([
  ['are down', refused, 'ECONNREFUSED'],
  ['have no quorum', noLeader(), 'no leader'],
  ['are frozen', 'silent', 'no response'],
])('if the nodes %s', (_, outage, reason) => {
  const error = { code: 'Unavailable', message: expect.stringContaining(reason) };

  it('an observer keeps its last leader, which is stale until a node confirms it', async () => {
    const { during } = observe();
    expect(await during(leader(5n))).toMatchObject([{ term: 5 }]);
    expect(await during(outage)).toMatchObject([{ kind: 'stale', term: 5, error }]);
    expect(await during(outage, outageMs)).toEqual([]);
    expect(await during(leader(5n))).toMatchObject([{ kind: 'current', term: 5 }]);
  });

  it('a watch is stale, and then current even without events', async () => {
    const { during } = watch();
    expect(await during(progress(7n))).toEqual([]);
    expect(await during(outage)).toMatchObject([{ kind: 'stale', index: 7, error }]);
    expect(await during(outage, outageMs)).toEqual([]);
    expect(await during(progress(7n))).toEqual([{ kind: 'current', index: 7 }]);
  });
});

it('an observer that starts during an outage reports no term', async () => {
  const { during } = observe();
  expect(await during(refused, outageMs)).toEqual([{ kind: 'stale', error: expect.any(Error) }]);
  expect(await during(leader(0n))).toMatchObject([{ kind: 'current', term: 0 }]);
});

it('a watch that starts during an outage reports that it may have missed events', async () => {
  const { during } = watch();
  expect(await during(refused, outageMs)).toMatchObject([{ kind: 'stale' }]);
  expect(await during(progress(7n))).toMatchObject([{ kind: 'gap' }, { kind: 'current' }]);
});

it('a watch whose first attempt fails reports a gap, however soon a node responds', async () => {
  const { during } = watch();
  await during(refused, 600);
  expect(await during(progress(7n))).toEqual([{ kind: 'gap', index: 7 }]);
  expect([await during(refused, 600), await during(progress(8n))]).toEqual([[], []]);
});

it('a watch from an index misses nothing if its first attempt fails', async () => {
  const { during } = start((client, signal) => client.watch({ afterIndex: 5, signal }));
  expect([await during(refused, 600), await during(progress(7n))]).toEqual([[], []]);
});

it('an observer whose first attempt fails starts with the current leader', async () => {
  const { during } = observe();
  await during(refused, 600);
  expect(await during(leader(5n))).toMatchObject([{ kind: 'current', term: 5 }]);
});

it('reports nothing during a failover', async () => {
  const { during } = observe();
  await during(leader(5n));
  expect([await during(refused, 600), await during(leader(5n))]).toEqual([[], []]);
});

it('shows the leader of a new cluster, even if its terms are lower', async () => {
  const { during } = observe();
  await during(leader(5n));
  await during(refused);
  expect(await during(leader(3n))).toMatchObject([{ term: 3 }]);
});

it('throws if an expired token is not renewed', async () => {
  const { during, loop } = observe();
  const expired = toError(status.UNAUTHENTICATED, 'expired');
  await during(leader(5n));
  await during(refused, outageMs);
  await during(expired);
  expect(loop.state()).toBe('pending');
  await during(expired, tokenRenewalWaitMs);
  expect(loop.error()).toMatchObject({ code: 'PermissionDenied' });
});

it('stops retrying after an abort, or when the caller leaves its loop', async () => {
  const { client, during, loop, stop, world } = watch();
  const leaders = client.observe('boss');
  const left = watched(leaders.next().then(() => leaders.return()));
  await during(refused);
  stop.abort();
  await world.turn();
  expect([loop.state(), left.state(), world.timers.size]).toEqual(['resolved', 'resolved', 0]);
});

it('throws Closed if the client is closed during an outage', async () => {
  const { client, during, loop } = observe();
  await during(refused);
  await client.close();
  await during(refused);
  expect(loop.error()).toMatchObject({ code: 'Closed' });
});
