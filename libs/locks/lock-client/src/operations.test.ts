/** Each operation is applied once, even if it is retried, cancelled or rejected. */
import { heldPerFrameMax, LockCode, OperationKind } from '@windlass/lock-wire';
import { describe, expect, it } from 'vitest';
import { operationsMax } from './session/limits.ts';
import { emptyResult, openClient, ScriptedWorld, watched } from './testing/scripted.ts';

describe('frames', () => {
  it('contain all requests of one turn of the event loop', async () => {
    const { client, world } = await openClient();
    const before = world.stream.frames.length;
    for (const key of ['a', 'b', 'c']) void watched(client.acquire(key));
    await Promise.resolve();
    void watched(client.acquire('d'));
    await world.turn();
    expect(world.stream.frames.length).toBe(before + 1);
    expect(world.stream.lastFrame.operations.map(({ sequence, key }) => [sequence, key])).toEqual([
      [3, 'a'],
      [4, 'b'],
      [5, 'c'],
      [6, 'd'],
    ]);
  });

  it('are split if they get too large', async () => {
    const { client, world } = await openClient();
    const before = world.stream.frames.length;
    const metadata = new Uint8Array(4_096);
    for (let index = 0; index < 300; index += 1) {
      void watched(client.acquire(`k${index}`, { metadata }));
    }
    await world.turn();
    const frames = world.stream.frames.slice(before);
    expect(frames.length).toBeGreaterThan(2);
    const sequences = frames.flatMap(({ operations }) => operations.map((each) => each.sequence));
    expect(sequences).toEqual(Array.from({ length: 300 }, (_, index) => index + 3));
  });
});

describe('a retry', () => {
  it('resends unfinished operations with their sequence and remaining time', async () => {
    const { client, world } = await openClient();
    const granted = client.acquire('granted');
    const queued = watched(client.acquire('queued', { waitMs: 9_000 }));
    const lost = watched(client.tryAcquire('lost'));
    await world.turn();
    world.stream.grant(3, 10);
    world.stream.respond({ sequence: 4, code: LockCode.Queued, position: 1 });
    const released = (await granted).release();
    await world.turn();
    await world.pass(500);
    world.stream.end();
    await world.pass(20);
    expect(world.stream.frames).toMatchObject([{ hello: { sessionId: 7 }, operations: [] }]);
    // This comes before the welcome, so the cluster is still unknown. It is requested again.
    world.stream.grant(5, 11);
    world.stream.welcome();
    expect(world.stream.frames[1]?.operations).toMatchObject([
      { sequence: 4, key: 'queued', kind: OperationKind.Acquire, waitMs: 8_480 },
      { sequence: 5, key: 'lost', waitMs: 0 },
      { sequence: 6, key: 'granted', kind: OperationKind.Release, token: 10 },
    ]);
    world.stream.grant(5, 11);
    // The first attempt has released the lock.
    world.stream.respond({ sequence: 6, code: LockCode.NotHeld });
    world.stream.grant(4, 12);
    await world.turn();
    expect([queued.state(), lost.state()]).toEqual(['resolved', 'resolved']);
    expect(await released).toEqual({ lost: false });
  });

  it('queues again if its position was lost while there was no stream', async () => {
    const { client, world } = await openClient();
    const queued = watched(client.acquire('a', { waitMs: 9_000 }));
    await world.turn();
    world.stream.respond({ sequence: 3, code: LockCode.Queued, position: 1 });
    world.stream.end();
    await world.pass(20);
    world.stream.welcome();
    // The client didn't cancel it. The grace period was over before it reconnected.
    world.stream.respond({ sequence: 3, code: LockCode.Cancelled });
    await world.turn();
    expect(queued.state()).toBe('pending');
    expect(world.stream.lastFrame.operations).toMatchObject([{ sequence: 4, key: 'a' }]);
    world.stream.grant(4, 12);
    await world.turn();
    expect(queued.state()).toBe('resolved');
  });

  it('uses a result only once, even if it arrives again', async () => {
    const { client, world } = await openClient();
    const acquiring = client.acquire('a');
    await world.turn();
    world.stream.grant(3, 10);
    world.stream.grant(3, 11);
    const lock = await acquiring;
    expect(lock.token).toBe(10);
  });

  it('is sent after a delay, with the same sequence, if the node was at capacity', async () => {
    const { client, world } = await openClient();
    const acquiring = watched(client.acquire('a'));
    await world.turn();
    const before = world.stream.frames.length;
    world.stream.respond({ sequence: 3, code: LockCode.Unavailable });
    await world.turn();
    expect(world.stream.frames.length).toBe(before);
    await world.pass(30);
    expect(world.stream.lastFrame.operations).toMatchObject([{ sequence: 3, key: 'a' }]);
    world.stream.grant(3, 10);
    await world.turn();
    expect(acquiring.state()).toBe('resolved');
  });

  it('is not sent if a hard limit is reached', async () => {
    const { client, world } = await openClient();
    const acquiring = watched(client.acquire('a'));
    await world.turn();
    world.stream.respond({
      sequence: 3,
      code: LockCode.ResourceExhausted,
      message: 'waitersPerLockMax',
    });
    await world.turn();
    expect(acquiring.error()).toMatchObject({
      code: 'ResourceExhausted',
      message: 'a: waitersPerLockMax',
    });
  });
});

describe('a wait', () => {
  it('reports its queue position again after each failover', async () => {
    const { client, world } = await openClient();
    const positions: number[] = [];
    const onQueued = (at: number) => void positions.push(at);
    const acquiring = client.acquire('a', { onQueued });
    await world.turn();
    world.stream.respond({ sequence: 3, code: LockCode.Queued, position: 4 });
    world.stream.end();
    await world.pass(20);
    world.stream.welcome();
    world.stream.respond({ sequence: 3, code: LockCode.Queued, position: 2 });
    world.stream.grant(3, 10);
    await acquiring;
    expect(positions).toEqual([4, 2]);
  });
});

describe('the end of a wait', () => {
  it('is reported with the code from the node', async () => {
    const { client, world } = await openClient();
    const late = watched(client.acquire('a'));
    const tried = client.tryAcquire('b');
    await world.turn();
    world.stream.respond({ sequence: 3, code: LockCode.WaitTimeout });
    world.stream.respond({ sequence: 4, code: LockCode.Held });
    expect(await tried).toBeNull();
    expect(late.error()).toMatchObject({ code: 'WaitTimeout' });
  });

  it('comes soon after waitMs, even if no node responds', async () => {
    const world = new ScriptedWorld();
    const client = world.client();
    const acquiring = watched(client.acquire('a', { waitMs: 1_000 }));
    await world.turn();
    world.stream.end({ message: 'connect ECONNREFUSED' });
    await world.pass(1_000);
    expect(acquiring.state()).toBe('pending');
    await world.pass(300);
    const cause = { code: 'Unavailable', message: expect.stringMatching('ECONNREFUSED|timed out') };
    expect(acquiring.error()).toMatchObject({ code: 'WaitTimeout', cause });
    // The client has nothing left to do, so it stops looking for a node.
    await world.pass(5_000);
    const { length } = world.streams;
    await world.pass(5_000);
    expect(world.streams).toHaveLength(length);
    expect(world.timers.size).toBe(0);
  });

  it.each([
    ['ResourceExhausted', 'sessionsPerAddressMax: see LOCK_SESSIONS_MAX'],
    ['Unavailable', "the global group hasn't formed yet"],
  ] as const)('reports why the nodes reject the session: %s', async (code, message) => {
    const world = new ScriptedWorld();
    const acquiring = watched(world.client().acquire('a', { waitMs: 1_000 }));
    for (let attempts = 0; acquiring.state() === 'pending'; attempts += 1) {
      await world.pass(300);
      if (world.stream.isCancelled) continue;
      if (attempts % 2 === 0) world.stream.end({ code, message });
      else world.stream.reply({ redirect: 'leader:9090' });
    }
    const expected = expect.stringMatching(`^a: not granted in time; a:1.*: ${message}`);
    expect(acquiring.error()).toMatchObject({ code: 'WaitTimeout', message: expected });
  });

  it('cancels the acquire at the node, and releases a lock that is granted in the meantime', async () => {
    const { client, world } = await openClient();
    const abort = new AbortController();
    const acquiring = watched(client.acquire('a', { signal: abort.signal }));
    await world.turn();
    abort.abort(new Error('enough'));
    await world.turn();
    expect(acquiring.error()).toMatchObject({ code: 'Cancelled', cause: { message: 'enough' } });
    expect(world.stream.lastFrame.operations).toMatchObject([
      { kind: OperationKind.Cancel, sequence: 4, token: 3 },
    ]);
    world.stream.grant(3, 10);
    // The Cancel is resent until it has a result. The acquire isn't repeated.
    world.stream.end();
    await world.pass(20);
    world.stream.welcome();
    expect(world.stream.frames[1]?.operations).toMatchObject([{ sequence: 4 }]);
  });

  it('has no effect on a lock that is already granted', async () => {
    const { client, world } = await openClient();
    const abort = new AbortController();
    const acquiring = client.acquire('a', { signal: abort.signal });
    await world.turn();
    world.stream.grant(3, 10);
    abort.abort();
    const lock = await acquiring;
    expect(lock.signal.aborted).toBe(false);
    await world.turn();
    expect(world.stream.lastFrame.operations).toMatchObject([{ kind: OperationKind.Acquire }]);
  });

  it('sends nothing for an acquire that was never sent', async () => {
    const { client, world } = await openClient();
    const before = world.stream.frames.length;
    const abort = new AbortController();
    const acquiring = watched(client.acquire('a', { signal: abort.signal }));
    abort.abort();
    await world.turn();
    expect(acquiring.error()).toMatchObject({ code: 'Cancelled' });
    expect(world.stream.frames.length).toBe(before);
    const late = watched(client.acquire('a', { signal: abort.signal }));
    await world.turn();
    expect(late.error()).toMatchObject({ code: 'Cancelled' });
  });
});

describe('a hold', () => {
  it('is lost when it is revoked, without affecting other holds', async () => {
    const { client, world } = await openClient();
    const acquiring = Promise.all([client.acquire('a'), client.acquire('b')]);
    await world.turn();
    world.stream.grant(3, 10);
    world.stream.grant(4, 11);
    const [first, second] = await acquiring;
    world.stream.reply({
      revocations: [{ key: 'a', token: 10, code: LockCode.ForceReleased }],
    });
    expect(first.signal.reason).toMatchObject({ code: 'ForceReleased' });
    expect(second.signal.aborted).toBe(false);
    expect(await first.release()).toEqual({ lost: true });
  });

  it('is lost if it is revoked in the same frame that grants it', async () => {
    const { client, world } = await openClient();
    const acquiring = client.acquire('a');
    await world.turn();
    world.stream.reply({
      results: [{ ...emptyResult, sequence: 3, token: 10 }],
      revocations: [{ key: 'a', token: 10, code: LockCode.ForceReleased }],
    });
    expect((await acquiring).signal.reason).toMatchObject({ code: 'ForceReleased' });
  });

  it('is checked after a broken connection, because it may have been revoked', async () => {
    const { client, world } = await openClient();
    const count = heldPerFrameMax + 1;
    const acquiring = Promise.all(
      Array.from({ length: count }, (_, at) => client.acquire(`k${at}`)),
    );
    await world.turn();
    for (let at = 0; at < count; at += 1) world.stream.grant(at + 3, at + 10);
    const locks = await acquiring;
    world.stream.end();
    await world.pass(20);
    world.stream.welcome();
    const heldByFrame = () => world.stream.frames.map(({ held }) => held?.length ?? 0);
    expect(heldByFrame()).toEqual([0, heldPerFrameMax]);
    // It verifies them in batches.
    world.stream.reply({ revocations: [{ key: 'k7', token: 17, code: LockCode.ForceReleased }] });
    expect(heldByFrame()).toEqual([0, heldPerFrameMax]);
    world.stream.renew();
    world.stream.renew();
    expect(heldByFrame()).toEqual([0, heldPerFrameMax, 1]);
    const all = world.stream.frames.flatMap(({ held }) => held ?? []);
    expect(new Set(all.map(({ token }) => token)).size).toBe(count);
    expect(locks.filter(({ signal }) => signal.aborted).map(({ key }) => key)).toEqual(['k7']);
  });

  it('was lost if the first attempt to release it finds nothing', async () => {
    const { client, world } = await openClient();
    const acquiring = client.acquire('a');
    await world.turn();
    world.stream.grant(3, 10);
    const released = (await acquiring).release();
    await world.turn();
    world.stream.respond({ sequence: 4, code: LockCode.NotHeld });
    expect(await released).toEqual({ lost: true });
  });

  it('is released only once, even after several calls', async () => {
    const { client, world } = await openClient();
    const acquiring = client.acquire('a');
    await world.turn();
    world.stream.grant(3, 10);
    const lock = await acquiring;
    const releases = [lock.release(), lock.release(), lock[Symbol.asyncDispose]()];
    await world.turn();
    expect(world.stream.lastFrame.operations).toHaveLength(1);
    world.stream.respond({ sequence: 4 });
    await Promise.all(releases);
  });

  it('is released by withLock even if the function fails', async () => {
    const { client, world } = await openClient();
    const ran = watched(client.withLock('a', () => Promise.reject(new Error('inside'))));
    await world.turn();
    world.stream.grant(3, 10);
    await world.turn();
    expect(world.stream.lastFrame.operations).toMatchObject([
      { kind: OperationKind.Release, token: 10 },
    ]);
    world.stream.respond({ sequence: 4 });
    await world.turn();
    expect(ran.error()).toMatchObject({ message: 'inside' });
  });

  it('lets an election leader change its value and resign', async () => {
    const { client, world } = await openClient();
    const acquiring = client.elect('leader', { value: 'node-1' });
    await world.turn();
    world.stream.grant(3, 10);
    const leadership = await acquiring;
    expect(leadership.term).toBe(10);
    const proclaimed = leadership.proclaim('node-1:ready');
    await world.turn();
    const [operation] = world.stream.lastFrame.operations;
    expect(operation).toMatchObject({ kind: OperationKind.SetMetadata, token: 10 });
    expect(Buffer.from(operation?.metadata ?? []).toString()).toBe('node-1:ready');
    world.stream.respond({ sequence: 4, code: LockCode.NotHeld });
    await expect(proclaimed).rejects.toMatchObject({ code: 'NotHeld' });
  });
});

describe('limits', () => {
  it('reject invalid requests before they are sent', async () => {
    const world = new ScriptedWorld();
    const client = world.client();
    for (const acquiring of [
      client.acquire(''),
      client.acquire('k'.repeat(1_025)),
      client.acquire('a\ud800'),
      client.acquire('a', { waitMs: -1 }),
      client.semaphore('s', 2).acquire({ permits: 3 }),
    ]) {
      await expect(acquiring).rejects.toMatchObject({ code: 'Invalid' });
    }
    await world.turn();
    expect(world.streams).toHaveLength(0);
  });

  it('reject too many acquires in one session', async () => {
    const world = new ScriptedWorld();
    const client = world.client();
    for (let index = 0; index < operationsMax; index += 1) {
      void watched(client.acquire(`k${index}`));
    }
    const rejected = watched(client.acquire('one too many'));
    await world.turn();
    expect(rejected.error()).toMatchObject({ code: 'ResourceExhausted' });
    expect(String(rejected.error())).toContain('operationsMax');
    await client.close();
  });
});
