/** Follows docs/runbooks/lock-quorum-lost.md with real processes: all volumes are deleted. */
import { readFile, rm } from 'node:fs/promises';
import { required } from '@windlass/base';
import { createLockClient } from '@windlass/lock-client';
import { nodeClients } from '@windlass/lock-client/testing';
import { eventually, type LockmgrCluster, startLockmgr, startRegions } from '@windlass/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';
import { patiently, testTimeoutMs } from './testing/test-cluster.ts';

vi.setConfig({ testTimeout: 2 * testTimeoutMs });

const deadlineMs = 5_000;

/** Sets the clock of a node back by 30 days. */
const setClockBack = `globalThis.Date = class extends Date {
  constructor(...args) { super(...(args.length > 0 ? args : [Date.now()])); }
  static now() { return super.now() - 30 * 86_400_000; }
};`;
const clockBehind = {
  NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(setClockBack)}`,
};

/** Stops all nodes, deletes their volumes, and starts them on the same ports. */
async function recreate(...clusters: readonly LockmgrCluster[]): Promise<void> {
  const nodes = clusters.flatMap((cluster) => cluster.nodes);
  await Promise.all(nodes.map((node) => node.kill()));
  await Promise.all(nodes.map((node) => rm(node.dataFolder, { recursive: true })));
  await Promise.all(nodes.map((node) => node.start()));
}

/** From OpenSession. Status must have the same ID. */
async function fetchClusterId({ addresses: [address = ''] }: LockmgrCluster): Promise<bigint> {
  const { close, locks, operators } = nodeClients(address);
  onTestFinished(close);
  const { clusterId } = await eventually(() => locks.openSession({}, { deadlineMs }), patiently);
  expect((await operators.status({}, { deadlineMs })).clusterId).toBe(clusterId);
  return clusterId;
}

it('ends the REGIONAL locks of clients, and continues with higher tokens', async () => {
  await using cluster = await startLockmgr({ nodes: 3 });
  await using client = createLockClient({ addresses: cluster.addresses, ttlMs: 300_000 });
  const lock = await client.acquire('a');
  const oldId = await fetchClusterId(cluster);
  await recreate(cluster);
  expect(await fetchClusterId(cluster)).not.toBe(oldId);
  await eventually(() => expect(lock.signal.aborted).toBe(true), patiently);
  expect(lock.signal.reason).toMatchObject({ code: 'SessionExpired' });
  expect(lock.remainingMs).toBe(0);
  expect(await lock.release()).toEqual({ lost: true });
  await using again = await client.acquire('a');
  expect(again.token).toBeGreaterThan(lock.token);
});

async function takeToken({ addresses }: LockmgrCluster, scope: 'global' | 'regional') {
  await using client = createLockClient({ addresses, scope });
  return (await eventually(() => client.acquire('a'), patiently)).token;
}

/** Waits until a node's metric shows the token, which is where operators find it. */
function expectLastToken({ nodes }: LockmgrCluster, metric: string, token: number): Promise<void> {
  return eventually(async () => {
    const response = await fetch(`${nodes[0]?.httpUrl()}/metrics`);
    expect(await response.text()).toMatch(new RegExp(`^${metric}\\{.*\\} ${token}$`, 'm'));
  }, patiently);
}

/** A node listens before it has restored its state. */
function expectInLog(logFile: string, event: string): Promise<void> {
  return eventually(async () => {
    expect(await readFile(logFile, 'utf8')).toContain(event);
  }, patiently);
}

it('continues REGIONAL tokens twice with the floor of one node, if the clock is behind', async () => {
  let clock = {};
  let floor = 0;
  await using cluster = await startLockmgr({
    nodes: 3,
    // Not on lockmgr-0, which creates the cluster.
    nodeEnv: (name) => ({ ...clock, LOCK_TOKEN_FLOOR: name === 'lockmgr-2' ? `${floor}` : '0' }),
  });
  const highest = await takeToken(cluster, 'regional');
  await expectLastToken(cluster, 'windlass_lockmgr_last_token', highest);

  clock = clockBehind;
  await recreate(cluster);
  expect(await takeToken(cluster, 'regional')).toBeLessThan(highest);

  floor = highest;
  const node = required(cluster.nodes[2], 'the node with the floor');
  await node.stop();
  await node.start();
  await expectInLog(node.logFile, 'token_floor_ignored');

  await recreate(cluster);
  const afterFirst = await takeToken(cluster, 'regional');
  expect(afterFirst).toBeGreaterThan(highest);

  await recreate(cluster);
  expect(await takeToken(cluster, 'regional')).toBeGreaterThan(afterFirst);

  expect(await readFile(node.logFile, 'utf8')).not.toContain('token_floor_needed');
  floor = 0;
  await node.stop();
  await node.start();
  await expectInLog(node.logFile, 'token_floor_needed');
});

it('continues with higher tokens if only the node that creates the cluster is behind', async () => {
  let clock = {};
  await using cluster = await startLockmgr({
    nodes: 3,
    nodeEnv: (name) => (name === 'lockmgr-0' ? clock : {}),
  });
  const highest = await takeToken(cluster, 'regional');
  clock = clockBehind;
  await recreate(cluster);
  expect(await takeToken(cluster, 'regional')).toBeGreaterThan(highest);
});

it('continues with higher GLOBAL tokens, by the clock or twice by the floor of one region', async () => {
  const sizes = { east: 1, west: 1 };
  await using old = await startRegions({ sizes });
  const first = await takeToken(old.clusters.east, 'global');
  await recreate(old.clusters.east, old.clusters.west);
  const highest = await takeToken(old.clusters.east, 'global');
  expect(highest).toBeGreaterThan(first);
  await expectLastToken(old.clusters.west, 'windlass_lockmgr_regions_last_token', highest);
  await old.stop();

  await using behind = await startRegions({
    sizes,
    env: clockBehind,
    // Not in east, which creates the group.
    regionEnv: (region) => (region === 'west' ? { LOCK_TOKEN_FLOOR: `${highest}` } : {}),
  });
  const token = await takeToken(behind.clusters.east, 'global');
  expect(token).toBeGreaterThan(highest);

  await recreate(behind.clusters.east, behind.clusters.west);
  expect(await takeToken(behind.clusters.east, 'global')).toBeGreaterThan(token);
});
