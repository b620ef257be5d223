/** Lost, damaged and full disks: what happens to the node, and what the cluster keeps. */
import { execFile } from 'node:child_process';
import { open, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { required } from '@windlass/base';
import { createLockClient, type Lock } from '@windlass/lock-client';
import { eventually, isMissing, type LockmgrNode } from '@windlass/testkit';
import { describe, expect, it } from 'vitest';
import { patiently, testCluster, withRetries } from './testing/test-cluster.ts';

const deadlineMs = 5_000;
const { cleanUp, connect, cluster } = testCluster();

/** Limits the size of files, to simulate a full disk. The log soon reaches it, and writes fail. */
const fileBytesMax = 512 * 1024;

/** A client that holds locks, which must not get lost. */
async function clientWithLocks(count: number) {
  const client = createLockClient({ addresses: cluster().addresses });
  cleanUp(client.close);
  const held: Lock[] = [];
  for (let index = 0; index < count; index += 1) held.push(await client.acquire(`lock-${index}`));
  return { client, held };
}

describe('a damaged disk', () => {
  it('stops a node with a helpful error; after its disk is emptied, it rejoins with a new ID', async () => {
    const { client, held } = await clientWithLocks(20);
    const { leader, followers } = await cluster().roles();
    const [damaged] = followers;
    const before = await fetchStatus(damaged);
    await damaged.kill();
    await damageMiddleOfLog(damaged);
    await damaged.launch();
    expect(await damaged.process().exited).toEqual({ code: 1, signal: null });
    const log = await readFile(damaged.logFile, 'utf8');
    expect(log).toMatch(/segment-\d+, byte \d+: .*damaged.*joins the cluster as a new member/);
    await rm(damaged.dataFolder, { recursive: true });
    await damaged.start();
    await eventually(async () => {
      const { members } = await fetchStatus(leader);
      expect(members.map(({ role }) => role)).toEqual([1, 1, 1]);
      expect(members.map(({ id }) => id)).not.toContain(before.memberId);
    }, patiently);
    for (const { key, token } of held) {
      const isValid = await withRetries(() => client.validate(key, token));
      expect(isValid).toBe(true);
    }
  });
});

describe.skipIf(isMissing('util-linux'))('a full disk', () => {
  it('stops the leader with an error, and loses no acknowledged data', async () => {
    const { client, held } = await clientWithLocks(1);
    const leader = await cluster().leader();
    const { pid } = leader.process();
    await promisify(execFile)('prlimit', [`--pid=${pid}`, `--fsize=${fileBytesMax}`]);
    const metadata = new Uint8Array(4_000);
    const locksMax = (2 * fileBytesMax) / metadata.length;
    for (let index = held.length; index < locksMax; index += 1) {
      held.push(await client.acquire(`lock-${index}`, { metadata }));
    }
    expect(await leader.process().exited).toEqual({ code: 1, signal: null });
    const log = await readFile(leader.logFile, 'utf8');
    expect(log).toMatch(/"app_part_failed"/);
    expect(log).toMatch(/EFBIG/);
    await leader.start();
    await Promise.all(
      held.map(async ({ key, token }) => {
        const isValid = await withRetries(() => client.validate(key, token));
        expect(isValid).toBe(true);
      }),
    );
    expect(new Set(held.map(({ token }) => token)).size).toBe(held.length);
  });
});

// Must be the last test, because it destroys the cluster.
describe('losing two of three disks', () => {
  it('stops the cluster, and creates no second one', async () => {
    // Clusters are created by the node whose name sorts first. It has lost its data too.
    const lost = cluster().nodes.slice(0, 2);
    const survivor = required(cluster().nodes[2], 'a third node');
    const before = await fetchStatus(survivor);
    const rejectionsBefore = await Promise.all(lost.map(countRejections));
    await Promise.all([survivor, ...lost].map((node) => node.kill()));
    for (const node of lost) await rm(node.dataFolder, { recursive: true });
    await Promise.all([survivor, ...lost].map((node) => node.launch()));
    // Wait a few bootstrap rounds, in which the empty nodes find the old cluster.
    await eventually(async () => {
      const rejections = await Promise.all(lost.map(countRejections));
      const isPast = rejections.map((count, index) => count > (rejectionsBefore[index] ?? 0) + 2);
      expect(isPast).toEqual([true, true]);
    }, patiently);
    for (const node of lost) {
      const { clusterId, role } = await fetchStatus(node);
      expect({ clusterId, role }).toEqual({ clusterId: 0n, role: 'forming' });
    }
    const after = await fetchStatus(survivor);
    expect(after).toMatchObject({ clusterId: before.clusterId, leaderId: 0n });
  });
});

async function fetchStatus({ address }: LockmgrNode) {
  return connect(address).operators.status({}, { deadlineMs });
}

/** Counts the node's rejected Join requests. */
async function countRejections({ logFile }: LockmgrNode): Promise<number> {
  return (await readFile(logFile, 'utf8')).split('"cluster_not_joined"').length - 1;
}

/** The first bytes of a record (libs/locks/wal/src/record.ts). */
const recordMagic = 0xb5e1_9cd7;

/** Flips a bit in the payload of a record, but not the last one. A node that lagged has few. */
async function damageMiddleOfLog(node: LockmgrNode): Promise<void> {
  const folder = join(node.dataFolder, 'log');
  const names = (await readdir(folder)).filter((name) => name.startsWith('segment-')).toSorted();
  const file = await open(join(folder, required(names[0], 'a segment')), 'r+');
  try {
    const header = Buffer.alloc(32);
    const records: number[] = [];
    for (let offset = 512; ; offset += 32 + Math.ceil(header.readUInt32LE(16) / 8) * 8) {
      await file.read(header, 0, 32, offset);
      if (header.readUInt32LE(0) !== recordMagic) break;
      records.push(offset);
    }
    expect(records.length).toBeGreaterThan(1);
    const payload = required(records[Math.floor((records.length - 1) / 2)], 'a record') + 32;
    const byte = Buffer.alloc(1);
    await file.read(byte, 0, 1, payload);
    byte.writeUInt8(byte.readUInt8(0) ^ 1);
    await file.write(byte, 0, 1, payload);
  } finally {
    await file.close();
  }
}
