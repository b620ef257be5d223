/** The check that reads the clock, because no timer runs during a synchronous call. */
import { expect, it } from 'vitest';
import type { Lock, LockClient } from './client.ts';
import { openClient, ttlMs, watched } from './testing/scripted.ts';

type Take<Held> = (client: LockClient) => Promise<Held>;

async function hold<Held>(take: Take<Held>) {
  const { client, world } = await openClient();
  const taking = take(client);
  await world.turn();
  world.stream.grant(3, 50);
  return { held: await taking, world };
}

it.each<[string, Take<Pick<Lock, 'signal' | 'throwIfLost'>>]>([
  ['a lock', (client) => client.acquire('a')],
  ['a permit', (client) => client.semaphore('a', 2).acquire()],
  ['a leadership', (client) => client.elect('a')],
])('reports the loss of %s before any timer has run, and aborts its signal', async (_, take) => {
  const { held, world } = await hold(take);
  const { signal } = held;
  world.freeze(ttlMs / 2);
  expect(() => held.throwIfLost()).not.toThrow();
  world.freeze(ttlMs / 2);
  expect(() => held.throwIfLost()).toThrow('not renewed in time');
  expect(signal.reason).toMatchObject({ code: 'SessionExpired' });
});

it('throws after a release', async () => {
  const { held } = await hold((client) => client.acquire('a'));
  void held.release();
  expect(() => held.throwIfLost()).toThrow('already released');
});

it("doesn't start the callback of withLock() if the process was blocked since the grant", async () => {
  const { client, world } = await openClient();
  const running = watched(client.withLock('a', async () => 'ran'));
  await world.turn();
  world.stream.grant(3, 50);
  world.freeze(ttlMs);
  await world.turn();
  expect(running.error()).toMatchObject({ code: 'SessionExpired' });
});
