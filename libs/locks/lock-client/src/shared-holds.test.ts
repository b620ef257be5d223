/** Tasks that use one client and one key. */
import { getEventListeners } from 'node:events';
import { LockCode, OperationKind } from '@windlass/lock-wire';
import { expect, it } from 'vitest';
import type { AcquireOptions } from './options.ts';
import { openClient, ttlMs, watched } from './testing/scripted.ts';

const reentrant = { reentrant: true } as const;
const shared = { mode: 'shared' } as const;

/** The client holds `a` with token 10. The next sequence is 4. */
async function holding(options: AcquireOptions = {}) {
  const { client, world } = await openClient();
  const acquiring = client.acquire('a', options);
  await world.turn();
  world.stream.grant(3, 10);
  const { frames } = world.stream;
  const before = frames.length;
  const listSent = async () => {
    await world.turn();
    return frames.slice(before).flatMap(({ operations }) => operations);
  };
  return { client, listSent, outer: await acquiring, world };
}

it.each([{}, shared])('each send their own acquire with %o', async (options) => {
  const { client, listSent } = await holding(options);
  void watched(client.acquire('a', options));
  expect(await listSent()).toMatchObject([{ kind: OperationKind.Acquire, sequence: 4 }]);
});

it('share a hold with reentrant, and the last handle releases it', async () => {
  const { client, listSent, outer } = await holding();
  const inner = await client.acquire('a', { ...reentrant, ...shared });
  expect(inner.token).toBe(10);
  await outer.release();
  expect(await outer.release()).toEqual({ lost: false });
  expect(await listSent()).toEqual([]);
  void inner.release();
  void watched(client.acquire('a', reentrant));
  expect(await listSent()).toMatchObject([
    { kind: OperationKind.Release, token: 10 },
    { kind: OperationKind.Acquire },
  ]);
});

it('lose all handles of a revoked hold', async () => {
  const { client, outer, world } = await holding();
  const inner = await client.acquire('a', reentrant);
  world.stream.reply({ revocations: [{ key: 'a', token: 10, code: LockCode.ForceReleased }] });
  expect([outer.signal.aborted, inner.signal.aborted]).toEqual([true, true]);
});

it("are found and revoked without reading the client's other holds each time", async () => {
  const { client, outer, world } = await holding();
  let reads = 0;
  for (const [field, value] of Object.entries({ key: 'a', token: 10 })) {
    Object.defineProperty(outer, field, {
      get: () => {
        reads += 1;
        return value;
      },
    });
  }
  const grants = Array.from({ length: 100 }, (_, at) => ({ key: `k${at}`, token: 11 + at }));
  const acquiring = grants.map(({ key }) => client.acquire(key, reentrant));
  await world.turn();
  world.stream.respond(...grants.map(({ token }, at) => ({ sequence: 4 + at, token })));
  const locks = await Promise.all(acquiring);
  const code = LockCode.ForceReleased;
  world.stream.reply({ revocations: grants.map((grant) => ({ ...grant, code })) });
  expect([outer, ...locks].filter(({ signal }) => !signal.aborted).length).toBe(1);
  expect(reads).toBeLessThan(5);
});

it('share one listener of a signal, until the last of them has finished', async () => {
  const { client, world } = await openClient();
  const controller = new AbortController();
  const { signal } = controller;
  const tasks = ['a', 'b', 'c'].map((key) => watched(client.acquire(key, { signal })));
  await world.turn();
  world.stream.grant(3, 10);
  expect(getEventListeners(signal, 'abort')).toHaveLength(1);
  controller.abort();
  await world.turn();
  expect(tasks.map(({ state }) => state())).toEqual(['resolved', 'rejected', 'rejected']);
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});

it("don't share a hold that may have expired during a pause", async () => {
  const { client, world } = await holding();
  world.freeze(ttlMs);
  const inner = watched(client.acquire('a', reentrant));
  await world.turn();
  expect(inner.state()).toBe('pending');
});

it("keep a hold during close() while one of its handles is a callback's", async () => {
  const { client, listSent, world } = await holding();
  void client.withLock('a', () => new Promise(() => {}), reentrant);
  await world.turn();
  void client.close();
  expect(await listSent()).toEqual([]);
});

it("can't upgrade a shared hold", async () => {
  const { client } = await holding(shared);
  await expect(client.acquire('a', reentrant)).rejects.toMatchObject({ code: 'ModeConflict' });
});

it.each([
  [{}, 'pass reentrant: true'],
  [shared, 'a nested reader waits behind a writer'],
])('learn from a timeout that they may have waited for themselves: %o', async (options, hint) => {
  const { client, world } = await holding(options);
  const inner = client.acquire('a', options);
  await world.turn();
  world.stream.respond({ sequence: 4, code: LockCode.WaitTimeout });
  const message = expect.stringContaining(hint);
  await expect(inner).rejects.toMatchObject({ code: 'WaitTimeout', message });
});
