/**
 * A cluster that other machines can reach: what callers without PEER_TOKEN can't do, and how the
 * token is changed.
 */

import { readFile } from 'node:fs/promises';
import { create, toBinary } from '@bufbuild/protobuf';
import { Client, credentials, Metadata, type ServiceError, status } from '@grpc/grpc-js';
import { asBuffer, asIs, callMetadata, getMethodPath } from '@windlass/grpc';
import { createLockClient, type LockClient } from '@windlass/lock-client';
import { skipOutages, useLocks } from '@windlass/lock-client/testing';
import { encodeSessionRequest } from '@windlass/lock-wire';
import { LockService } from '@windlass/proto/lock/v1';
import { eventually, type LockmgrNode, stableLeaderEnv } from '@windlass/testkit';
import { describe, expect, it } from 'vitest';
import { rollingRestart } from './testing/process-faults.ts';
import { nextSequence, patiently, testCluster, testTimeoutMs } from './testing/test-cluster.ts';

const deadlineMs = 5_000;

/** Repeated rejections are logged at most this often. */
const rejectionLogIntervalMs = 10_000;
const [older, newer] = ['0f1e2d3c4b5a69780f1e2d3c', '8796a5b4c3d2e1f08796a5b4'];
let peerToken = older;
const sessionsPerAddress = 100;

const { cleanUp, connect, cluster } = testCluster(() =>
  Promise.resolve({
    nodeEnv: () => ({
      ...stableLeaderEnv,
      PEER_TOKEN: peerToken,
      GRPC_HOST: '::',
      LOCK_SESSIONS_MAX: String(10 * sessionsPerAddress),
    }),
  }),
);

const service = '/windlass.lock.internal.v1.RaftService';

/** The status of an internal call with these bytes, which are invalid. */
function fetchStatusCode(address: string, method: string, token: string | null): Promise<number> {
  const client = new Client(address, credentials.createInsecure());
  cleanUp(() => client.close());
  const metadata = new Metadata();
  if (token !== null) metadata.set('authorization', `Bearer ${token}`);
  return new Promise((resolve) => {
    const stream = client.makeClientStreamRequest(
      `${service}/${method}`,
      asIs,
      asIs,
      metadata,
      { deadline: Date.now() + patiently.deadlineMs },
      (error) => resolve(error?.code ?? status.OK),
    );
    stream.on('error', () => undefined);
    stream.end(Buffer.from([0xff, 0xff]));
  });
}

async function countRejections(node: LockmgrNode): Promise<number> {
  const text = await (await fetch(`${node.httpUrl()}/metrics`)).text();
  const found = /^windlass_lockmgr_peer_rejections_total\{[^}]*reason="token"[^}]*\} (\d+)$/m.exec(
    text,
  );
  return Number(found?.[1] ?? 0);
}

describe('a cluster with PEER_TOKEN', () => {
  it('rejects internal calls without the token, before decoding them', async () => {
    const [node] = cluster().nodes;
    if (node === undefined) throw new Error('no node');
    const before = await countRejections(node);
    const beganMs = performance.now();
    const methods = ['Exchange', 'InstallSnapshot', 'Probe', 'Form', 'Join'];
    for (const method of methods) {
      for (const token of [null, newer]) {
        expect(await fetchStatusCode(node.address, method, token)).toBe(status.UNAUTHENTICATED);
      }
      // With the right token, the caller learns that its bytes are invalid.
      expect(await fetchStatusCode(node.address, method, older)).toBe(status.INVALID_ARGUMENT);
    }
    expect(await countRejections(node)).toBe(before + 2 * methods.length);
    const linesMax = 1 + Math.floor((performance.now() - beganMs) / rejectionLogIntervalMs);
    // Log lines are written after the responses are sent.
    const lines = await eventually(async () => {
      const found = (await readLog(node)).match(/"peer_refused"/g) ?? [];
      expect(found).not.toEqual([]);
      return found.length;
    });
    expect(lines).toBeLessThanOrEqual(linesMax);
    const log = await readLog(node);
    expect(/"address":"127\.0\.0\.1:\d+","reason":"token"/.test(log)).toBe(true);
    for (const secret of [older, newer]) expect(log.includes(secret)).toBe(false);
  });

  it('rejects nodes with a different token', async () => {
    const leader = await cluster().leader();
    const before = await countRejections(leader);
    peerToken = newer;
    cleanUp(() => {
      peerToken = older;
    });
    const stranger = await cluster().launchExtra();
    cleanUp(async () => void (await stranger.kill()));
    await eventually(async () => {
      expect(await countRejections(leader)).toBeGreaterThan(before + 10);
    }, patiently);
    expect(await stranger.isReady()).toBe(false);
    const { members } = await connect(leader.address).operators.status({}, { deadlineMs });
    expect(members).toHaveLength(3);
  });

  it('rotates the token in three rolling restarts, with no failed operation', {
    timeout: 3 * testTimeoutMs,
  }, async () => {
    const users = useLocks({ addresses: cluster().addresses });
    cleanUp(users.stop);
    await users.waitForProgress();
    const rejected = [];
    for (const next of [`${older},${newer}`, `${newer},${older}`, newer]) {
      peerToken = next;
      await rollingRestart(cluster(), users.waitForProgress);
      rejected.push(await Promise.all(cluster().nodes.map(countRejections)));
    }
    await users.stop();
    expect(rejected.flat()).toEqual(Array.from({ length: 9 }, () => 0));
    for (const { address } of cluster().nodes) {
      expect(await fetchStatusCode(address, 'Probe', older)).toBe(status.UNAUTHENTICATED);
    }
  });

  it("forwards operators' calls with their name, and accepts the name only from nodes", async () => {
    // Retried, because the leadership can move in the meantime, even to the node that was called.
    await eventually(async () => {
      const { leader, followers } = await cluster().roles();
      const { locks } = connect(followers[0].address);
      // A session that expires during a later test would free a place in that test's quota.
      const { sessionId } = await locks.openSession({ ttlMs: 300_000 }, { deadlineMs });
      const key = `taken-${sessionId}`;
      const acquire = { key };
      await locks.acquire({ sessionId, sequence: nextSequence(), acquire }, { deadlineMs });
      const request = { key, reason: 'test' };
      // Every client behind a proxy on this machine has the same address.
      await expect(locks.forceRelease(request, { deadlineMs })).rejects.toMatchObject({
        code: status.PERMISSION_DENIED,
      });
      await locks.forceRelease(request, { deadlineMs, metadata: peerMetadata() });
      await eventually(async () => {
        expect(await readAuditLines(leader, key)).toMatch(/"actor":"node at 127\.0\.0\.1:\d+"/);
      });
      await locks.acquire({ sessionId, sequence: nextSequence(), acquire }, { deadlineMs });
      const metadata = new Metadata();
      metadata.set('windlass-operator-bin', Buffer.from('root'));
      expect(await forcedBy(leader.address, key, metadata)).toBe(status.UNAUTHENTICATED);
      metadata.set('authorization', `Bearer ${peerToken}`);
      expect(await forcedBy(leader.address, key, metadata)).toBe(status.OK);
      await eventually(async () => {
        expect(await readAuditLines(leader, key)).toContain('"actor":"root"');
      });
    }, patiently);
  });
});

describe('clients of a cluster with PEER_TOKEN', () => {
  it("can't see the IDs of other sessions, but operators can", async () => {
    const clientWith = (token: string, address: string) => {
      const client = createLockClient({ addresses: [address], token });
      cleanUp(client.close);
      return client;
    };
    const idsSeen = async (client: LockClient) => {
      const { index, lock } = await client.get('held');
      const { value: page } = await client.list({ prefix: 'held' }).next();
      const { value: leader } = await skipOutages(client.observe('held')).next();
      const events = skipOutages(client.watch({ prefix: 'seen', afterIndex: index }));
      const lockSeen = await holder.acquire('seen');
      const { value: item } = await events.next();
      await lockSeen.release();
      await events.return();
      expect(item).toMatchObject({ kind: 'events', events: [{ token: lockSeen.token }] });
      const [event] = item?.kind === 'events' ? item.events : [];
      return [lock.holders[0], page?.locks[0]?.holders[0], leader, event].map(
        (each) => each?.sessionId,
      );
    };
    const holder = clientWith('', cluster().addresses[0] ?? '');
    await holder.acquire('held', { waitMs: patiently.deadlineMs });
    for (const address of cluster().addresses) {
      expect(await idsSeen(clientWith('wrong-token', address))).toEqual([0, 0, 0, 0]);
      const shown = await idsSeen(clientWith(peerToken, address));
      expect(new Set(shown).size).toBe(1);
      expect(shown).not.toContain(0);
    }
  });

  it("can't use up all sessions, whichever nodes they call", async () => {
    const clients = cluster().addresses.map((address) => connect(address).locks);
    const spoofed = { 'windlass-client': '10.0.0.9' };
    const open = (index: number, metadata = spoofed) => {
      const locks = clients[index % clients.length];
      return locks?.openSession({ ttlMs: 60_000 }, { deadlineMs, metadata });
    };
    const first = await open(0);
    const rejected = async () => {
      for (let index = 0; index < sessionsPerAddress; index += 1) await open(index);
    };
    await expect(rejected()).rejects.toMatchObject({
      code: status.RESOURCE_EXHAUSTED,
      message: expect.stringContaining('LOCK_SESSIONS_MAX'),
    });
    const library = createLockClient({ addresses: cluster().addresses });
    cleanUp(library.close);
    await expect(library.acquire('a', { waitMs: 5_000 })).rejects.toMatchObject({
      message: expect.stringContaining('LOCK_SESSIONS_MAX'),
    });
    // An authenticated node may name the client of a forwarded call or stream.
    await open(0, { ...spoofed, ...peerMetadata() });
    const { followers } = await cluster().roles();
    const forwarded = { ...spoofed, 'windlass-redirect': 'no' };
    const streamed = (metadata: Record<string, string>) => greet(followers[0].address, metadata);
    expect(await streamed(forwarded)).toBe(status.RESOURCE_EXHAUSTED);
    expect(await streamed({ ...forwarded, ...peerMetadata() })).toBe(status.OK);
    await clients[0]?.closeSession({ sessionId: first?.sessionId ?? 0n }, { deadlineMs });
    await open(0);
  });
});

it('are limited in their number of watches', async () => {
  const { watch } = LockService.method;
  const client = new Client(cluster().addresses[0] ?? '', credentials.createInsecure());
  cleanUp(() => client.close());
  const bytes = toBinary(watch.input, create(watch.input));
  const error = await new Promise((resolve) => {
    for (let count = 0; count <= sessionsPerAddress; count += 1) {
      const stream = client.makeServerStreamRequest(getMethodPath(watch), asBuffer, asIs, bytes);
      stream.on('error', resolve).resume();
    }
  });
  expect(error).toMatchObject({
    code: status.RESOURCE_EXHAUSTED,
    details: expect.stringContaining('watchesPerAddressMax'),
  });
});

/** The metadata of a node. */
function peerMetadata() {
  return { authorization: `Bearer ${peerToken}` };
}

/** Opens a session with a stream. Returns how the stream ends, or OK with the first response. */
function greet(address: string, metadata: Readonly<Record<string, string>>): Promise<number> {
  const client = new Client(address, credentials.createInsecure());
  cleanUp(() => client.close());
  const path = getMethodPath(LockService.method.session);
  const stream = client.makeBidiStreamRequest(path, asBuffer, asIs, callMetadata(metadata));
  const hello = { sessionId: 0, ttlMs: 60_000, clientName: '' };
  const frame = { hello, operations: [], frame: 1 };
  stream.write(encodeSessionRequest(frame));
  return new Promise((resolve) => {
    stream.once('data', () => resolve(status.OK));
    stream.on('error', (error: ServiceError) => resolve(error.code));
  });
}

/** A force-release, as a node would forward it. */
function forcedBy(address: string, key: string, metadata: Metadata): Promise<number> {
  const client = new Client(address, credentials.createInsecure());
  cleanUp(() => client.close());
  const { forceRelease } = LockService.method;
  const request = create(forceRelease.input, { key, reason: 'test' });
  return new Promise((resolve) => {
    client.makeUnaryRequest<Uint8Array, Buffer>(
      getMethodPath(forceRelease),
      asBuffer,
      (bytes) => bytes,
      toBinary(forceRelease.input, request),
      metadata,
      (error) => resolve(error?.code ?? status.OK),
    );
  });
}

/** The log lines about a lock. */
async function readAuditLines(node: LockmgrNode, key: string): Promise<string> {
  const lines = (await readLog(node)).split('\n');
  return lines.filter((line) => line.includes(`"key":"${key}"`)).join('\n');
}

function readLog({ logFile }: LockmgrNode): Promise<string> {
  return readFile(logFile, 'utf8');
}
