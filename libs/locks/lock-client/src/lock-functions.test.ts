/** The functions that withLock() runs: requests for their own lock, and how they are stopped. */
import { OperationKind } from '@windlass/lock-wire';
import { describe, expect, it } from 'vitest';
import type { Lock, LockClient } from './client.ts';
import type { AcquireOptions } from './options.ts';
import { openClient, watched } from './testing/scripted.ts';

const shared = { mode: 'shared' } as const;

/** Runs a function that holds the lock `a` with token 10. The next sequence is 4. */
async function running(
  run: (client: LockClient, lock: Lock) => Promise<unknown>,
  options: AcquireOptions = {},
) {
  const { client, world } = await openClient();
  const ran = watched(client.withLock('a', (lock) => run(client, lock), options));
  await world.turn();
  world.stream.grant(3, 10);
  world.stream.renew();
  await world.turn();
  return { client, ran, world };
}

describe('a function that requests its own lock', () => {
  it.each([
    ['exclusive', 'exclusive', 'Held', 'reentrant: true'],
    ['exclusive', 'shared', 'Held', 'reentrant: true'],
    ['shared', 'exclusive', 'ModeConflict', 'as exclusive there'],
  ] as const)('fails immediately: %s, then %s', async (outer, mode, code, hint) => {
    const nested = (client: LockClient) => client.withLock('a', () => Promise.resolve(), { mode });
    const { ran, world } = await running(nested, { mode: outer });
    expect(world.stream.lastFrame.operations).toMatchObject([{ kind: OperationKind.Release }]);
    world.stream.respond({ sequence: 4 });
    await world.turn();
    expect(ran.error()).toMatchObject({ code, message: expect.stringContaining(hint) });
  });

  it('also fails when nested in the callback of another lock', async () => {
    const inner = (client: LockClient) => client.elect('a');
    const { ran, world } = await running((client) => client.withLock('b', () => inner(client)));
    world.stream.grant(4, 11);
    await world.turn();
    world.stream.respond({ sequence: 5 });
    await world.turn();
    world.stream.respond({ sequence: 6 });
    await world.turn();
    expect(ran.error()).toMatchObject({ code: 'Held' });
  });

  it('gets null from tryAcquire', async () => {
    const tried: unknown[] = [];
    await running(async (client) => tried.push(await client.tryAcquire('a')), shared);
    expect(tried).toEqual([null]);
  });

  it('can take the shared lock again, even if a writer is waiting', async () => {
    const tokens: number[] = [];
    const next = Promise.withResolvers<void>();
    const read = async (client: LockClient) => {
      await next.promise;
      tokens.push((await client.acquire('a', shared)).token);
    };
    const { client, world } = await running(read, shared);
    void watched(client.acquire('a'));
    next.resolve();
    await world.turn();
    expect(tokens).toEqual([10]);
  });

  it('waits for its turn after the function has released the lock', async () => {
    const { world } = await running(async (client, lock) => {
      void lock.release();
      await client.acquire('a');
    });
    world.stream.respond({ sequence: 4 });
    await world.turn();
    expect(world.stream.lastFrame.operations).toMatchObject([{ sequence: 4 }, { sequence: 5 }]);
  });
});

describe('closing a client', () => {
  it('holds a callback lock until the callback stops, and releases others at once', async () => {
    const stopped = Promise.withResolvers<void>();
    const signals: AbortSignal[] = [];
    const { client, ran, world } = await running(async (_, { signal }) => {
      signals.push(signal);
      await stopped.promise;
    });
    const acquiring = client.acquire('b');
    const waiting = watched(client.acquire('b'));
    await world.turn();
    world.stream.grant(4, 11);
    const other = await acquiring;
    const closed = watched(client.close());
    await world.turn();
    expect([signals[0], other.signal].map((signal) => signal?.reason)).toMatchObject([
      { code: 'Closed' },
      { code: 'Closed' },
    ]);
    expect(waiting.error()).toMatchObject({ code: 'Closed' });
    await expect(client.acquire('late')).rejects.toMatchObject({ code: 'Closed' });
    const release = { kind: OperationKind.Release };
    expect(world.stream.lastFrame.operations).toMatchObject([
      { kind: OperationKind.Cancel },
      { ...release, token: 11 },
    ]);
    world.stream.respond({ sequence: 6 }, { sequence: 7 });
    world.stream.renew();
    stopped.resolve();
    await world.turn();
    const last = world.stream.frames.slice(-2).flatMap(({ operations }) => operations);
    expect(last.slice(1)).toMatchObject([
      { ...release, token: 11 },
      { ...release, token: 10 },
      { kind: OperationKind.Close },
    ]);
    world.stream.respond({ sequence: 8 }, { sequence: 9 });
    await world.turn();
    expect([ran.state(), closed.state()]).toEqual(['resolved', 'resolved']);
    expect(world.timers.size).toBe(0);
  });

  it('releases the lock after ten seconds if the function does not stop', async () => {
    const { client, world } = await running(() => new Promise(() => {}));
    const closed = watched(client.close());
    const close = { kind: OperationKind.Close };
    for (let second = 0; second < 10; second += 1) {
      expect(world.stream.lastFrame.operations).not.toMatchObject([close]);
      world.stream.renew();
      await world.pass(1_000);
    }
    expect(world.stream.lastFrame.operations).toMatchObject([close]);
    world.stream.respond({ sequence: 4 });
    await world.turn();
    expect(closed.state()).toBe('resolved');
  });

  it('does not start a function whose lock was just granted', async () => {
    const { client, world } = await openClient();
    let hasStarted = false;
    const run = () => Promise.resolve((hasStarted = true));
    const ran = watched(client.withLock('a', run));
    await world.turn();
    world.stream.grant(3, 10);
    void client.close();
    await world.turn();
    expect(ran.error()).toMatchObject({ code: 'Closed' });
    expect(hasStarted).toBe(false);
  });

  it('does not wait for the callback that called close()', async () => {
    const { world } = await running((client) => client.close());
    expect(world.stream.lastFrame.operations).toMatchObject([{ kind: OperationKind.Close }]);
  });
});
