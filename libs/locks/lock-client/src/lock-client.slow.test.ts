/** The client with real nodes, which are killed, stopped and paused. */
import { eventually, type LockmgrCluster, startLockmgr } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { WatchItem } from './changes.ts';
import { assembleClient, createLockClient, type LockClient } from './client.ts';
import type { LockClientOptions } from './options.ts';
import { type SessionTransport, systemRuntime } from './runtime.ts';
import { nodeClients } from './testing/node-clients.ts';
import { createTransport } from './transport.ts';

/** Nodes are killed and restarted, which takes long on a busy machine. */
vi.setConfig({ testTimeout: 240_000 });
const patiently = { deadlineMs: 75_000 };

const clients: LockClient[] = [];

function createClient(
  cluster: LockmgrCluster,
  options: Partial<LockClientOptions> = {},
): LockClient {
  const callDeadlineMs = patiently.deadlineMs;
  const client = createLockClient({ addresses: cluster.addresses, callDeadlineMs, ...options });
  clients.push(client);
  return client;
}

async function closeClients(): Promise<void> {
  await Promise.all(clients.splice(0).map((client) => client.close()));
}

describe('one node', () => {
  let cluster: LockmgrCluster;

  beforeAll(async () => {
    cluster = await startLockmgr({ nodes: 1 });
  });

  afterAll(async () => {
    await closeClients();
    await cluster.stop();
  });

  it('passes a lock from one client to the next, with a higher token', async () => {
    const [first, second] = [createClient(cluster, { clientName: 'first' }), createClient(cluster)];
    const held = await first.acquire('handover', { metadata: 'by first' });
    expect(await second.tryAcquire('handover')).toBeNull();
    const waiting = second.acquire('handover');
    await eventually(async () => {
      const { lock } = await first.get('handover');
      expect(lock.waiterCount).toBe(1);
      expect(lock.holders).toMatchObject([{ token: held.token, clientName: 'first' }]);
      expect(Buffer.from(lock.holders[0]?.metadata ?? []).toString()).toBe('by first');
    });
    expect(await held.release()).toEqual({ lost: false });
    await using next = await waiting;
    expect(next.token).toBeGreaterThan(held.token);
    expect(await first.validate('handover', held.token)).toBe(false);
    expect(await first.validate('handover', next.token)).toBe(true);
  });

  it('ends a wait on timeout, or when it is aborted', async () => {
    const [first, second] = [createClient(cluster), createClient(cluster)];
    await using _held = await first.acquire('waits');
    await expect(second.acquire('waits', { waitMs: 100 })).rejects.toMatchObject({
      code: 'WaitTimeout',
    });
    const signal = AbortSignal.timeout(100);
    await expect(second.acquire('waits', { signal })).rejects.toMatchObject({ code: 'Cancelled' });
    await eventually(async () => {
      expect((await second.get('waits')).lock.waiterCount).toBe(0);
    }, patiently);
  });

  it('lets readers share a lock, and counts re-entrant holds', async () => {
    const [first, second] = [createClient(cluster), createClient(cluster)];
    const readers = [
      await first.acquire('shared', { mode: 'shared' }),
      await second.acquire('shared', { mode: 'shared' }),
    ];
    expect(await second.tryAcquire('shared')).toBeNull();
    await Promise.all(readers.map((reader) => reader.release()));
    const outer = await first.acquire('shared');
    const inner = await first.acquire('shared', { reentrant: true });
    expect(inner.token).toBe(outer.token);
    await outer.release();
    expect(await second.tryAcquire('shared')).toBeNull();
    await inner.release();
    await using _free = await second.acquire('shared');
  });

  it('grants no more permits than a semaphore has, even to tasks of one client', async () => {
    const [first, second] = [createClient(cluster), createClient(cluster)];
    const held = [
      await first.semaphore('pool', 3).acquire(),
      await first.semaphore('pool', 3).acquire(),
    ];
    expect(await second.semaphore('pool', 3).tryAcquire({ permits: 2 })).toBeNull();
    held.push(await second.semaphore('pool', 3).acquire());
    expect(await first.semaphore('pool', 3).tryAcquire()).toBeNull();
    await expect(second.semaphore('pool', 4).tryAcquire()).rejects.toMatchObject({
      code: 'LimitMismatch',
    });
    await Promise.all(held.map((permit) => permit.release()));
  });

  it('makes tasks of one client exclude each other', async () => {
    const client = createClient(cluster);
    let inside = 0;
    let most = 0;
    const tokens: number[] = [];
    const task = () =>
      client.withLock('tasks', async ({ token }) => {
        inside += 1;
        most = Math.max(most, inside);
        tokens.push(token);
        await new Promise((resolve) => {
          setImmediate(resolve);
        });
        inside -= 1;
      });
    await Promise.all(Array.from({ length: 20 }, task));
    expect(most).toBe(1);
    expect(tokens).toEqual(tokens.toSorted((left, right) => left - right));
    expect(new Set(tokens).size).toBe(20);
  });

  it('elects successive leaders, and observers see each value and change', async () => {
    const [first, second] = [createClient(cluster), createClient(cluster)];
    const seen: string[] = [];
    const stop = new AbortController();
    const observing = (async () => {
      for await (const leader of second.observe('boss', { signal: stop.signal })) {
        if (leader.kind === 'current') seen.push(leader.term === 0 ? '-' : leader.text);
      }
    })();
    const leadership = await first.elect('boss', { value: 'one' });
    const candidacy = second.elect('boss', { value: 'two' });
    await eventually(() => expect(seen.at(-1)).toBe('one'));
    await leadership.proclaim('one:ready');
    await eventually(() => expect(seen.at(-1)).toBe('one:ready'));
    await leadership.resign();
    const next = await candidacy;
    expect(next.term).toBeGreaterThan(leadership.term);
    await eventually(() => expect(seen.at(-1)).toBe('two'));
    await next.resign();
    await eventually(() => expect(seen.at(-1)).toBe('-'));
    stop.abort();
    await observing;
  });

  it('notifies the holder when an operator force-releases the lock', async () => {
    const [holder, operator] = [createClient(cluster), createClient(cluster)];
    const lock = await holder.acquire('taken');
    const lost = new Promise((resolve) => {
      lock.signal.addEventListener('abort', () => resolve(lock.signal.reason));
    });
    expect(await operator.forceRelease('taken', { token: lock.token, reason: 'test' })).toBe(1);
    expect(await lost).toMatchObject({ code: 'ForceReleased' });
    expect(await lock.release()).toEqual({ lost: true });
  });

  it('returns lists in pages, and watches from an index without losing an event', async () => {
    const client = createClient(cluster);
    const { index } = await client.get('list/0');
    const locks = [];
    for (let at = 0; at < 5; at += 1) locks.push(await client.acquire(`list/${at}`));
    const pages = [];
    for await (const page of client.list({ prefix: 'list/', pageSize: 2 })) {
      pages.push(page.locks.map(({ key }) => key));
    }
    expect(pages).toEqual([['list/0', 'list/1'], ['list/2', 'list/3'], ['list/4']]);
    await Promise.all(locks.map((lock) => lock.release()));
    const events: string[] = [];
    for await (const item of client.watch({ prefix: 'list/', afterIndex: index })) {
      if (item.kind === 'events') events.push(...item.events.map(({ kind, key }) => kind + key));
      if (events.length >= 10) break;
    }
    expect(events.slice(0, 5)).toEqual([0, 1, 2, 3, 4].map((at) => `grantedlist/${at}`));
    expect(events.slice(5).toSorted()).toEqual([0, 1, 2, 3, 4].map((at) => `releasedlist/${at}`));
  });

  it('splits long lists into pages that fit into a message', async () => {
    const client = createClient(cluster);
    const metadata = new Uint8Array(4_096);
    const keys = Array.from({ length: 1_000 }, (_, at) => `large/${at}`.padEnd(1_000, '.'));
    await Promise.all(keys.map((key) => client.acquire(key, { metadata })));
    const listed: string[] = [];
    for await (const page of client.list({ prefix: 'large/', pageSize: 1_000 })) {
      listed.push(...page.locks.map(({ key }) => key));
    }
    expect(listed).toEqual(keys.toSorted());
    await client.close();
  });

  it('works with many clients in one process', async () => {
    const many = Array.from({ length: 64 }, () => createClient(cluster));
    const locks = await Promise.all(many.map((client, index) => client.acquire(`many/${index}`)));
    expect(new Set(locks.map(({ token }) => token)).size).toBe(64);
    await closeClients();
    const client = createClient(cluster);
    // When it closes, a client waits for a response for one second.
    await eventually(async () => {
      expect((await client.get('many/0')).lock.holders).toEqual([]);
    }, patiently);
  });

  it('reports why the node rejects its session', async () => {
    const client = createClient(cluster, { ttlMs: 5 });
    await expect(client.acquire('a')).rejects.toMatchObject({ code: 'Invalid' });
  });
});

describe('three nodes', () => {
  let cluster: LockmgrCluster;

  beforeAll(async () => {
    cluster = await startLockmgr({ nodes: 3 });
  });

  afterAll(async () => {
    await closeClients();
    await cluster.stop();
  });

  it('finds the leader if it only knows followers', async () => {
    const leader = await cluster.leader();
    const addresses = cluster.addresses.filter((address) => address !== leader.address);
    const client = createClient(cluster, { addresses });
    await using lock = await client.acquire('followers');
    expect((await client.get('followers')).lock.holders).toMatchObject([{ token: lock.token }]);
  });

  it('works through a single reachable follower, even after a leader change', async () => {
    const [reached, next] = (await cluster.roles()).followers;
    const transport = createTransport({});
    /** At all other addresses, the connection is refused. */
    const open: SessionTransport['open'] = (route, listener) => {
      const address = route.address === reached.address ? route.address : '127.0.0.1:1';
      return transport.open({ ...route, address }, listener);
    };
    const options = { addresses: [reached.address] };
    const client = assembleClient(options, { ...transport, open }, systemRuntime);
    clients.push(client);
    const held = await client.acquire('forwarded');
    const beforeMs = performance.now() + held.remainingMs;
    await eventually(() => {
      expect(performance.now() + held.remainingMs).toBeGreaterThan(beforeMs + 1_000);
    }, patiently);

    const { close, operators } = nodeClients(next.address);
    onTestFinished(close);
    // Retried, because the leader gives up on a transfer to a busy node.
    await eventually(async () => {
      const { memberId, role } = await operators.status({}, patiently);
      if (role !== 'leader') await operators.transferLeadership({ id: memberId }, patiently);
    }, patiently);
    await using _other = await client.acquire('next');
    expect(await held.release()).toEqual({ lost: false });
  });

  it('keeps its locks, its queue positions and its watches when the leader is killed', async () => {
    const [client, other] = [createClient(cluster), createClient(cluster)];
    const items: WatchItem[] = [];
    const stop = new AbortController();
    // Starts at a fixed index, because the watch may start after the lock was taken.
    const { index: afterIndex } = await other.get('kill/held');
    const { signal } = stop;
    const watching = (async () => {
      for await (const item of other.watch({ prefix: 'kill/', afterIndex, signal })) {
        if (item.kind === 'events' || item.kind === 'gap') items.push(item);
      }
    })();
    const held = await client.acquire('kill/held');
    const queued = other.acquire('kill/held');
    await eventually(async () => {
      expect((await client.get('kill/held')).lock.waiterCount).toBe(1);
    });
    const leader = await cluster.leader();
    await leader.kill();
    // This happens before the old leader is back.
    const next = await client.acquire('kill/next');
    expect(held.signal.aborted).toBe(false);
    expect(await client.validate('kill/held', held.token)).toBe(true);
    expect(await held.release()).toEqual({ lost: false });
    const taken = await queued;
    expect(taken.token).toBeGreaterThan(next.token);
    await Promise.all([next.release(), taken.release(), leader.start()]);
    await eventually(() => {
      const kinds = items.flatMap((item) =>
        item.kind === 'events' ? item.events.map(({ kind, key }) => `${kind} ${key}`) : ['gap'],
      );
      expect(kinds.slice(0, 4)).toEqual([
        'granted kill/held',
        'granted kill/next',
        'released kill/held',
        'granted kill/held',
      ]);
      expect(kinds.slice(4).toSorted()).toEqual(['released kill/held', 'released kill/next']);
    });
    stop.abort();
    await watching;
  });

  it('continues with the next leader when the leader stops, and loses nothing', async () => {
    const client = createClient(cluster);
    const tokens: number[] = [];
    const over = new AbortController();
    const working = (async () => {
      while (!over.signal.aborted) {
        await client.withLock('stop', async ({ token }) => void tokens.push(token));
      }
    })();
    await eventually(() => expect(tokens.length).toBeGreaterThan(20), patiently);
    const leader = await cluster.leader();
    await leader.stop();
    const before = tokens.length;
    await eventually(() => expect(tokens.length).toBeGreaterThan(before + 20), patiently);
    over.abort();
    await working;
    await leader.start();
    expect(tokens).toEqual(tokens.toSorted((left, right) => left - right));
    expect(new Set(tokens).size).toBe(tokens.length);
  });

  it('switches to another node when the leader freezes', async () => {
    const client = createClient(cluster);
    const held = await client.acquire('freeze/held');
    const leader = await cluster.leader();
    await leader.pause();
    try {
      // The leader is still frozen at this point.
      await using lock = await client.acquire('freeze/next');
      expect(lock.token).toBeGreaterThan(held.token);
      expect(held.signal.aborted).toBe(false);
    } finally {
      await leader.resume();
    }
    expect(await held.release()).toEqual({ lost: false });
  });

  it('tells observers and watchers when their node has lost the quorum, and has it again', async () => {
    const { leader, followers } = await cluster.roles();
    const client = createClient(cluster, { addresses: [leader.address] });
    const { index: afterIndex } = await client.get('quorum');
    const streams = [client.observe('quorum'), client.watch({ prefix: 'quorum', afterIndex })];
    const readUntil = (kind: string) =>
      Promise.all(
        streams.map(async (stream) => {
          while ((await stream.next()).value?.kind !== kind) continue;
        }),
      );
    const stale = readUntil('stale');
    await Promise.all(followers.map((node) => node.pause()));
    try {
      await stale;
    } finally {
      await Promise.all(followers.map((node) => node.resume()));
    }
    await expect(readUntil('current')).resolves.toHaveLength(2);
  });

  it('ends a session in time if no node responds, and continues with a new one', async () => {
    const client = createClient(cluster, { ttlMs: 1_000 });
    const lock = await client.acquire('outage');
    const lost = new Promise<void>((resolve) => {
      lock.signal.addEventListener('abort', () => resolve());
    });
    await Promise.all(cluster.nodes.map((node) => node.pause()));
    try {
      // The client's own clock ends it. session-keeping.test.ts checks how early.
      await lost;
      expect(lock.signal.reason).toMatchObject({ code: 'SessionExpired' });
    } finally {
      await Promise.all(cluster.nodes.map((node) => node.resume()));
    }
    const again = await client.acquire('outage', { waitMs: patiently.deadlineMs });
    expect(again.token).toBeGreaterThan(lock.token);
  });
});
