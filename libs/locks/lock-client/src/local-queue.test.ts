/** Tasks of one process that share a client, and the guard of a resource. */
import { LockCode, LockMode, OperationKind } from '@windlass/lock-wire';
import { describe, expect, it } from 'vitest';
import { createFencingGuard } from './fencing-guard.ts';
import { nestedReaderTurns } from './session/limits.ts';
import { openClient, watched } from './testing/scripted.ts';

describe('tasks of one client', () => {
  it('wait for each other: the next request is sent when the release is confirmed', async () => {
    const { client, world } = await openClient();
    const acquiring = client.acquire('a');
    const next = watched(client.acquire('a', { waitMs: 5_000 }));
    await world.turn();
    expect(world.stream.lastFrame.operations).toHaveLength(1);
    world.stream.grant(3, 10);
    world.stream.renew();
    const lock = await acquiring;
    await world.pass(1_000);
    const released = lock.release();
    await world.turn();
    expect(world.stream.lastFrame.operations).toHaveLength(1);
    world.stream.respond({ sequence: 4 });
    await released;
    await world.turn();
    expect(world.stream.lastFrame.operations).toMatchObject([
      { sequence: 5, key: 'a', waitMs: 4_000 },
    ]);
    world.stream.grant(5, 11);
    await world.turn();
    expect(next.state()).toBe('resolved');
  });

  it('get a hint on timeout if another task held the lock', async () => {
    const { client, world } = await openClient();
    const acquiring = client.acquire('a');
    await world.turn();
    world.stream.grant(3, 10);
    world.stream.renew();
    await acquiring;
    const nested = watched(client.acquire('a', { waitMs: 1_000 }));
    await world.pass(1_300);
    const message = expect.stringContaining('pass reentrant: true');
    expect(nested.error()).toMatchObject({ code: 'WaitTimeout', message });
  });

  it('can re-acquire a lock with reentrant, and get the same token', async () => {
    const { client, world } = await openClient();
    const acquiring = client.acquire('a');
    await world.turn();
    world.stream.grant(3, 10);
    const outer = await acquiring;
    const again = client.acquire('a', { reentrant: true });
    await world.turn();
    world.stream.grant(4, 10, { holdCount: 2 });
    const inner = await again;
    expect([outer.token, inner.token, inner.holdCount]).toEqual([10, 10, 2]);
    const waiting = watched(client.acquire('a'));
    const released = outer.release();
    await world.turn();
    world.stream.respond({ sequence: 5, holdCount: 1 });
    await released;
    await world.turn();
    expect(waiting.state()).toBe('pending');
    expect(world.stream.lastFrame.operations).toHaveLength(1);
  });

  it('can read together, but a reader does not overtake a writer', async () => {
    const { client, world } = await openClient();
    const readers = Promise.all([
      client.acquire('a', { mode: 'shared' }),
      client.acquire('a', { mode: 'shared' }),
    ]);
    const writer = watched(client.acquire('a'));
    const late = watched(client.acquire('a', { mode: 'shared' }));
    await world.turn();
    const shared = [{ mode: LockMode.Shared }];
    expect(world.stream.lastFrame.operations).toMatchObject(shared);
    world.stream.grant(3, 10);
    await world.turn();
    expect(world.stream.lastFrame.operations).toMatchObject(shared);
    world.stream.grant(4, 10, { holdCount: 2 });
    for (const reader of await readers) void reader.release();
    await world.turn();
    world.stream.respond({ sequence: 5 }, { sequence: 6 });
    await world.turn();
    expect(world.stream.lastFrame.operations).toMatchObject([{ mode: LockMode.Exclusive }]);
    expect([writer.state(), late.state()]).toEqual(['pending', 'pending']);
  });

  it('share one queue position at the lock manager if they can share the lock', async () => {
    const { client, world } = await openClient();
    const abort = new AbortController();
    const first = watched(client.acquire('a', { mode: 'shared', signal: abort.signal }));
    const others = [
      client.acquire('a', { reentrant: true }),
      client.acquire('a', { mode: 'shared' }),
      client.acquire('a', { mode: 'shared' }),
    ].map(watched);
    await world.turn();
    expect(world.stream.lastFrame.operations).toMatchObject([{ sequence: 3 }]);
    world.stream.respond({ sequence: 3, code: LockCode.Queued, position: 1 });
    abort.abort();
    await world.turn();
    expect(first.state()).toBe('rejected');
    expect(world.stream.lastFrame.operations).toMatchObject([
      { kind: OperationKind.Cancel },
      { sequence: 5, mode: LockMode.Shared },
    ]);
    world.stream.grant(5, 11);
    await world.turn();
    const { operations } = world.stream.lastFrame;
    expect(operations.map(({ sequence }) => sequence)).toEqual([6, 7]);
    world.stream.respond({ sequence: 6, code: LockCode.ModeConflict });
    world.stream.grant(7, 11, { holdCount: 2 });
    await world.turn();
    expect(others.map(({ state }) => state())).toEqual(['rejected', 'resolved', 'resolved']);
  });

  it('can try to acquire a shared lock at the same time', async () => {
    const { client, world } = await openClient();
    void watched(client.acquire('a', { mode: 'shared' }));
    void watched(client.tryAcquire('a', { mode: 'shared' }));
    await world.turn();
    expect(world.stream.lastFrame.operations).toHaveLength(2);
  });

  it('get null from tryAcquire immediately if another task holds the lock', async () => {
    const { client } = await openClient();
    void watched(client.acquire('a'));
    expect(await client.tryAcquire('a')).toBeNull();
  });

  it('leave the local queue when they are aborted', async () => {
    const { client, world } = await openClient();
    const first = client.acquire('a');
    const abort = new AbortController();
    const second = watched(client.acquire('a', { signal: abort.signal }));
    const third = watched(client.acquire('a'));
    await world.turn();
    abort.abort();
    world.stream.grant(3, 10);
    void (await first).release();
    await world.turn();
    world.stream.respond({ sequence: 4 });
    await world.turn();
    world.stream.grant(5, 11);
    await world.turn();
    expect([second.state(), third.state()]).toEqual(['rejected', 'resolved']);
  });

  it('are admitted one per departing task, and an aborted task departs only once', async () => {
    const { client, world } = await openClient();
    const abort = new AbortController();
    const aborted = watched(client.acquire('a', { signal: abort.signal }));
    await world.turn();
    abort.abort();
    const next = watched(client.acquire('a'));
    const last = watched(client.acquire('a'));
    await world.turn();
    world.stream.respond({ sequence: 3, code: LockCode.Cancelled }, { sequence: 4 });
    await world.turn();
    expect(world.stream.lastFrame.operations).toMatchObject([{ sequence: 4 }, { sequence: 5 }]);
    world.stream.grant(5, 11);
    await world.turn();
    expect([aborted.state(), next.state(), last.state()]).toEqual([
      'rejected',
      'resolved',
      'pending',
    ]);
  });

  it('continue when the session with the lock is lost', async () => {
    const { client, world } = await openClient();
    const first = client.acquire('a');
    const second = watched(client.acquire('a'));
    await world.turn();
    world.stream.grant(3, 10);
    await first;
    world.stream.end({ code: 'SessionExpired', message: 'gone' });
    await world.turn();
    world.stream.welcome(8);
    expect(world.stream.lastFrame.operations).toMatchObject([{ sequence: 1, key: 'a' }]);
    world.stream.grant(1, 11);
    await world.turn();
    expect(second.state()).toBe('resolved');
  });

  it('can take permits of a semaphore at the same time', async () => {
    const { client, world } = await openClient();
    const pool = client.semaphore('pool', 3);
    void watched(pool.acquire({ permits: 2 }));
    void watched(pool.acquire());
    await world.turn();
    expect(world.stream.lastFrame.operations).toMatchObject([
      { mode: LockMode.Semaphore, permits: 2, limit: 3 },
      { mode: LockMode.Semaphore, permits: 1, limit: 3 },
    ]);
  });
});

describe('readers that always overlap', () => {
  const shared = { mode: 'shared' } as const;

  /** Two readers of a client hold `a`. Others wait for it at the lock manager. */
  async function reading(waiterCount: number) {
    const { client, world } = await openClient();
    const acquiring = Promise.all([client.acquire('a', shared), client.acquire('a', shared)]);
    await world.turn();
    world.stream.grant(3, 10);
    await world.turn();
    world.stream.grant(4, 10, { holdCount: 2 });
    world.stream.renew();
    world.waiterCount = waiterCount;
    /** Starts another reader. Returns whether it requests the lock immediately. */
    const joins = async () => {
      const before = world.stream.frames.length;
      void watched(client.acquire('a', shared));
      await world.turn();
      return world.stream.frames.length > before;
    };
    return { client, joins, world, locks: await acquiring };
  }

  it('release the lock once if another client waits for it', async () => {
    const { client, joins, locks, world } = await reading(1);
    await world.pass(900);
    expect(await joins()).toBe(true);
    world.stream.grant(5, 10, { holdCount: 3 });
    world.stream.renew();
    await world.pass(100);
    expect([await joins(), await joins()]).toEqual([false, false]);
    expect(await client.tryAcquire('a', shared)).toBeNull();
    for (const lock of locks) void lock.release();
    await world.turn();
    world.stream.respond({ sequence: 6 }, { sequence: 7 });
    await world.turn();
    expect(world.stream.lastFrame.operations).toHaveLength(2);
  });

  it('continue if no other client waits', async () => {
    const { joins, world } = await reading(0);
    await world.pass(1_500);
    expect(await joins()).toBe(true);
  });

  it('continue when the other clients have stopped waiting', async () => {
    const { joins, world } = await reading(1);
    await world.pass(1_000);
    expect(await joins()).toBe(false);
    world.waiterCount = 0;
    await world.pass(1_000);
    expect(world.stream.lastFrame.operations).toMatchObject([{ sequence: 5, key: 'a' }]);
  });

  it('do not wait for each other forever if one of them may be nested in another', async () => {
    const { joins, world } = await reading(1);
    await world.pass(1_000);
    expect(await joins()).toBe(false);
    for (let second = 0; second < nestedReaderTurns; second += 1) {
      expect(world.stream.lastFrame.operations).not.toMatchObject([{ sequence: 5 }]);
      world.stream.renew();
      await world.pass(1_000);
    }
    expect(world.stream.lastFrame.operations).toMatchObject([{ sequence: 5, key: 'a' }]);
  });
});

describe('a fencing guard', () => {
  const writer = (token: number) => ({ token, lastExclusiveToken: token });
  const reader = (token: number, lastExclusiveToken: number) => ({ token, lastExclusiveToken });

  it('rejects holders that are older than the latest writer', () => {
    const guard = createFencingGuard();
    expect(guard.check(writer(10))).toEqual({ ok: true });
    expect(guard.check(writer(12))).toEqual({ ok: true });
    expect(guard.check(writer(10))).toEqual({ ok: false, highestExclusiveToken: 12 });
    expect(guard.check(reader(11, 10))).toEqual({ ok: false, highestExclusiveToken: 12 });
  });

  it('learns about a writer from a later reader', () => {
    const guard = createFencingGuard(5);
    expect(guard.check(reader(9, 8))).toEqual({ ok: true });
    // The writer before that reader is rejected, too: if it still had the lock, no reader could
    // have it.
    expect(guard.check(writer(8))).toEqual({ ok: false, highestExclusiveToken: 9 });
    expect(guard.highestExclusiveToken).toBe(9);
  });

  it('accepts readers in any order', () => {
    const guard = createFencingGuard();
    expect(guard.check(reader(12, 10))).toEqual({ ok: true });
    expect(guard.check(reader(11, 10))).toEqual({ ok: true });
  });
});
