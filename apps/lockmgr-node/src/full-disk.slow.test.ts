/** A disk that is really full (ENOSPC), in a running cluster. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { required } from '@windlass/base';
import { createLockClient, type Lock, type LockClient } from '@windlass/lock-client';
import { nodeClients } from '@windlass/lock-client/testing';
import { eventually, isSkipped, startLockmgr, temporaryFolder } from '@windlass/testkit';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { canMount, openSmallDisk } from './testing/small-disk.ts';
import { patiently, testTimeoutMs, withRetries } from './testing/test-cluster.ts';

vi.setConfig({ testTimeout: testTimeoutMs });

const cleanups: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).toReversed()) await cleanup();
});

/** Enough for one segment of 64 MiB, but not for a snapshot of a state of about 30 MiB. */
const fullMib = 68;
/** Without room for it, creating the spare segment fills the disk briefly during the start. */
const spareMib = 64;
const roomyMib = 400;

const cannotMount = isSkipped(!canMount(), 'The tests of a full disk need the right to mount.');

const fillModule = fileURLToPath(new URL('testing/fill-log.ts', import.meta.url));
const noSpace = "the log can't be written: ENOSPC";

const metadata = new Uint8Array(4_000);
const usersCount = 200;

/** Enough for more than 32 MiB of log, after which a node writes a snapshot. */
const locksMax = 16_000;

describe.skipIf(cannotMount)('a disk that fills up while a snapshot is written', () => {
  it('stops only this node, which catches up when there is space again', async () => {
    const folder = temporaryFolder();
    cleanups.push(() => folder.remove());
    const name = 'lockmgr-2';
    const disk = await openSmallDisk(join(folder.path, name, 'data'), fullMib + spareMib);
    cleanups.push(disk.close);
    const cluster = await startLockmgr({
      nodes: 3,
      dataDir: folder.path,
      program: fileURLToPath(new URL('testing/small-disk-node.ts', import.meta.url)),
      nodeEnv: (each) => (each === name ? disk.env : {}),
    });
    cleanups.push(() => cluster.stop());
    const full = required(
      cluster.nodes.find((node) => node.name === name),
      'the node with the small disk',
    );
    const clients = [0, 1].map(() => createLockClient({ addresses: cluster.addresses }));
    for (const client of clients) cleanups.push(client.close);

    const process = full.process();
    let hasExited = false;
    void process.exited.finally(() => {
      hasExited = true;
    });
    const held = await takeLocks(clients, () => hasExited);
    expect(await process.exited).toEqual({ code: 1, signal: null });
    const log = await readFile(full.logFile, 'utf8');
    expect(log).toMatch(/"app_part_failed"/);
    expect(log).toMatch(/the log can't be written: ENOSPC/);

    // Two nodes are enough, and have everything that was acknowledged.
    const client = required(clients[0], 'a client');
    held.push(await client.acquire('after'));
    await expectHeld(client, held.slice(-200));

    // The incomplete snapshot doesn't cause problems, with or without free space.
    await disk.resize(roomyMib);
    await full.start();
    // The next snapshot may already be in progress. The incomplete one is deleted.
    await eventually(async () => expect(await unfinished(join(disk.folder, 'log'))).toEqual([]));
    const [other] = cluster.nodes.filter((node) => node !== full);
    // Now the cluster needs this node for a majority.
    await required(other, 'another node').kill();
    held.push(await client.acquire('with its help'));
    await eventually(() => expectHeld(client, held.slice(-1)), patiently);
    // Checking every fourth lock is enough, because the log has no other entries.
    await expectHeld(
      client,
      held.filter((_lock, index) => index % 4 === 0),
    );
  });
});

describe.skipIf(cannotMount)('a disk without enough space for a snapshot from the leader', () => {
  it('stops the node', async () => {
    const folder = temporaryFolder();
    cleanups.push(() => folder.remove());
    const disk = await openSmallDisk(join(folder.path, 'lockmgr-1/data'), fullMib);
    cleanups.push(disk.close);
    const cluster = await startLockmgr({
      nodes: 1,
      dataDir: folder.path,
      program: fileURLToPath(new URL('testing/small-disk-node.ts', import.meta.url)),
      nodeEnv: (each) => (each === 'lockmgr-1' ? disk.env : {}),
    });
    cleanups.push(() => cluster.stop());
    const client = createLockClient({ addresses: cluster.addresses, ttlMs: 300_000 });
    cleanups.push(client.close);
    // More than 32 MiB of log, so the leader writes a snapshot.
    await Promise.all(
      Array.from({ length: usersCount }, async (_none, user) => {
        for (let count = 0; count < 45; count += 1) {
          await client.acquire(`lock-${user}-${count}`, { metadata });
        }
      }),
    );
    const leader = await cluster.leader();
    await eventually(async () => {
      expect(await readFile(leader.logFile, 'utf8')).toContain('snapshot_saved');
    }, patiently);
    const { address, logFile, name, process } = await cluster.launchExtra();
    const { close, operators } = nodeClients(required(cluster.addresses[0], 'the leader'));
    cleanups.push(close);
    const add = () => operators.addMember({ name, address }, { deadlineMs: 5_000 });
    await eventually(add, patiently);
    expect(await process().exited).toEqual({ code: 1, signal: null });
    expect(await readFile(logFile, 'utf8')).toContain(noSpace);
  });
});

describe.skipIf(cannotMount)('the log on a disk that fills up', () => {
  it('keeps acknowledged data, opens without free space, and continues with more space', async () => {
    const disk = await smallDisk();
    const filled = await disk.run(fillModule, ['append']);
    expect(filled).toMatchObject({ opened: 0, problem: expect.stringContaining(noSpace) });
    const { last } = filled;
    expect(last).toBeGreaterThan(100);
    const again = await disk.run(fillModule, ['append']);
    expect(again).toMatchObject({ opened: last, last, problem: expect.stringContaining(noSpace) });
    await disk.resize(8);
    const roomy = await disk.run(fillModule, ['append']);
    expect(roomy.opened).toBe(last);
    expect(roomy.last).toBeGreaterThan(Number(last) + 100);
  });

  it('leaves no incomplete snapshot behind, and uses the previous one', async () => {
    const disk = await smallDisk();
    const saved = await disk.run(fillModule, ['snapshot', '2', '1']);
    expect(saved).toMatchObject({ opened: 0, snapshot: 0, problem: '' });
    const failed = await disk.run(fillModule, ['snapshot', '1', '50']);
    expect(failed).toMatchObject({ opened: 0, snapshot: 2, last: 3 });
    expect(failed.problem).toContain(noSpace);
    const again = await disk.run(fillModule, ['snapshot', '1', '1']);
    expect(again).toMatchObject({ opened: 1, snapshot: 2, unfinished: [], problem: '' });
  });

  async function smallDisk() {
    const folder = temporaryFolder();
    cleanups.push(() => folder.remove());
    const disk = await openSmallDisk(join(folder.path, 'disk'), 2);
    cleanups.push(disk.close);
    return disk;
  }
});

/** Files of incomplete snapshots. */
async function unfinished(folder: string): Promise<readonly string[]> {
  return (await readdir(folder)).filter((name) => /^snapshot-.*\.tmp$/.test(name));
}

async function takeLocks(clients: readonly LockClient[], isDone: () => boolean): Promise<Lock[]> {
  const held: Lock[] = [];
  let next = 0;
  const user = async (client: LockClient) => {
    while (!isDone() && next < locksMax) {
      next += 1;
      held.push(await client.acquire(`lock-${next}`, { metadata }));
    }
  };
  const users = clients.flatMap((client) => Array.from({ length: usersCount }, () => client));
  await Promise.all(users.map(user));
  return held;
}

async function expectHeld(client: LockClient, held: readonly Lock[]): Promise<void> {
  const waiting = [...held];
  const lost: string[] = [];
  const check = async () => {
    for (let lock = waiting.pop(); lock !== undefined; lock = waiting.pop()) {
      const { key, token } = lock;
      const isValid = await withRetries(() => client.validate(key, token));
      if (!isValid) lost.push(key);
    }
  };
  await Promise.all(Array.from({ length: usersCount }, check));
  expect(lost).toEqual([]);
}
