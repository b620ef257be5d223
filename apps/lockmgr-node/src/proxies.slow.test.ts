/**
 * Nodes behind HTTP/2 proxies, as in a service mesh. A dead connection stays open for good there, so
 * whatever doesn't notice it by its own messages never recovers, and no test needs a tight deadline.
 */
import { readFileSync } from 'node:fs';
import { status } from '@grpc/grpc-js';
import { required } from '@windlass/base';
import { createLockClient, type LockClientOptions } from '@windlass/lock-client';
import { nodeClients, skipOutages } from '@windlass/lock-client/testing';
import { LockScope } from '@windlass/proto/lock/v1';
import { eventually, freePorts, startLockmgr, startRegions } from '@windlass/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';
import { type Http2Proxy, startHttp2Proxy } from './testing/http2-proxy.ts';
import { openNetwork } from './testing/one-way-network.ts';
import { patiently, testTimeoutMs } from './testing/test-cluster.ts';

vi.setConfig({ testTimeout: testTimeoutMs });

const call = { deadlineMs: 3_000 };
/** Longer than the test, so that nothing ends by itself. */
const ttlMs = 300_000;

async function startProxy(getTarget: (connection: number) => string): Promise<Http2Proxy> {
  const proxy = await startHttp2Proxy(getTarget);
  onTestFinished(proxy.close);
  return proxy;
}

/** An address whose first connections lead to these targets, and all others to the last one. */
function startBalancer(...targets: readonly string[]): Promise<Http2Proxy> {
  return startProxy((connection) => required(targets[connection] ?? targets.at(-1), 'a target'));
}

function connect(address: string) {
  const clients = nodeClients(address);
  onTestFinished(clients.close);
  return clients;
}

function createClient(address: string, options: Partial<LockClientOptions> = {}) {
  const client = createLockClient({ addresses: [address], ownConnections: true, ...options });
  onTestFinished(client.close);
  return client;
}

/** The items so far. An error ends the list, so that a failed test shows it. */
function collect<Item>(items: AsyncIterable<Item>): unknown[] {
  const seen: unknown[] = [];
  const read = async () => {
    for await (const item of items) seen.push(item);
  };
  read().catch((error: unknown) => seen.push(error));
  return seen;
}

/** Nodes and clients only know the addresses of the proxies. */
async function startMesh(raftEnv: Readonly<Record<string, string>>) {
  const ports = await freePorts(3);
  const proxies = await Promise.all(ports.map((port) => startProxy(() => `127.0.0.1:${port}`)));
  const peers = proxies.map(({ address }, index) => `lockmgr-${index}=${address}`).join();
  const env = { LOCKMGR_PEERS: peers, ...raftEnv };
  const cluster = await startLockmgr({ nodes: 3, ports, nodeEnv: () => env });
  onTestFinished(async () => void (await Promise.all(cluster.nodes.map((node) => node.kill()))));
  const { leader, followers } = await cluster.roles();
  const getProxy = (node: typeof leader) =>
    required(proxies[cluster.nodes.indexOf(node)], 'a proxy');
  return { cluster, leader, proxy: getProxy(leader), survivor: getProxy(followers[0]).address };
}

it('replaces a crashed leader whose proxy keeps the connections open', async () => {
  const { leader, proxy, survivor } = await startMesh({});
  const client = createClient(proxy.address, { addresses: [proxy.address, survivor], ttlMs });
  const before = await client.acquire('before');
  proxy.powerOff();
  await leader.kill();
  const after = await client.acquire('after');
  expect(after.token).toBeGreaterThan(before.token);
  expect((await client.get('before')).lock.holders).toMatchObject([{ token: before.token }]);
});

it("recovers all streams and calls when the leader's machine is turned off and on", async () => {
  // A busy machine must not change the leader before the test does.
  const raftEnv = { RAFT_ELECTION_TIMEOUT_MS: '1000' };
  const { cluster, leader, proxy, survivor } = await startMesh(raftEnv);
  const [atLeader, atSurvivor] = [connect(proxy.address), connect(survivor)];
  const { memberId } = await eventually(() => atLeader.operators.status({}, call), patiently);
  const candidate = createClient(proxy.address, { addresses: [proxy.address, survivor] });
  const leadership = await candidate.elect('boss', { value: 'first' });
  // The second connection also leads to the dead machine, so it must time out too.
  const startReader = async () =>
    createClient((await startBalancer(proxy.address, proxy.address, survivor)).address);
  const observed = collect(skipOutages((await startReader()).observe('boss')));
  const watched = collect(
    skipOutages((await startReader()).watch({ prefix: 'boss', afterIndex: 1 })),
  );
  const { sessionId } = await eventually(
    () => atSurvivor.locks.openSession({ ttlMs }, call),
    patiently,
  );
  const acquire = { sessionId, sequence: 1n, acquire: { key: 'boss', waitMs: ttlMs } };
  const waiting = collect(
    (async function* () {
      yield await atSurvivor.locks.acquire(acquire, { deadlineMs: ttlMs });
    })(),
  );
  await eventually(async () => {
    expect((await candidate.get('boss')).lock.waiterCount).toBe(1);
    expect(observed).toMatchObject([{ text: 'first' }]);
    expect(watched.at(-1)).toMatchObject({ events: [{ key: 'boss', kind: 'granted' }] });
  }, patiently);

  proxy.powerOff();
  await leader.kill();
  await leadership.proclaim('second');
  await eventually(() => {
    expect(waiting).toMatchObject([{ code: status.UNAVAILABLE }]);
    expect(observed).toMatchObject([{ text: 'first' }, { text: 'second' }]);
    expect(watched.at(-1)).toMatchObject({ events: [{ key: 'boss', kind: 'metadata' }] });
  }, patiently);

  proxy.powerOn();
  await leader.start();
  await eventually(async () => {
    expect(await atLeader.operators.status({}, call)).toMatchObject({ caughtUp: true });
  }, patiently);
  // The survivor must not forward calls on the connection that it had before.
  await eventually(async () => {
    if (!(await leader.leads()))
      await atSurvivor.operators.transferLeadership({ id: memberId }, call);
    await atSurvivor.locks.renewSession({ sessionId }, call);
    expect(await cluster.leader()).toBe(leader);
  }, patiently);
  expect(observed).toHaveLength(2);
});

it('reconnects regions whose connections have died', async () => {
  const proxies: Http2Proxy[] = [];
  await using regions = await startRegions({
    sizes: { east: 1, west: 1 },
    seenAt: async (port) => {
      const proxy = await startProxy(() => `127.0.0.1:${port}`);
      proxies.push(proxy);
      return proxy.port;
    },
  });
  // One of the two regions forwards its calls to the other one.
  const clients = regions.addresses.map(connect);
  const openSessions = () =>
    Promise.all(clients.map(({ locks }) => locks.openSession({ scope: LockScope.GLOBAL }, call)));
  await eventually(openSessions, patiently);
  for (const proxy of proxies) proxy.powerOff();
  await expect(openSessions()).rejects.toBeInstanceOf(Error);
  for (const proxy of proxies) proxy.powerOn();
  await eventually(openSessions, patiently);
});

it('leaves a node that is cut off, which reports that it has never caught up', async () => {
  const network = await openNetwork();
  onTestFinished(network.close);
  await using cluster = await startLockmgr({ nodes: 3, nodeEnv: network.getEnv });
  const { followers } = await cluster.roles();
  const [isolated, other] = followers;
  await isolated.kill();
  for (const node of cluster.nodes) {
    network.refuse(node, isolated);
    network.refuse(isolated, node);
  }
  await isolated.launch();
  const { operators } = connect(isolated.address);
  await eventually(() => operators.status({}, call), patiently);

  const startEntry = async () => (await startBalancer(isolated.address, other.address)).address;
  const observed = collect(skipOutages(createClient(await startEntry()).observe('boss')));
  await createClient(await startEntry()).elect('boss', { value: 'first' });
  const { locks } = connect(await startEntry());
  await eventually(() => locks.get({ key: 'boss' }, { deadlineMs: 10_000 }), patiently);
  await eventually(() => {
    expect(observed.at(-1)).toMatchObject({ text: 'first' });
    expect(readFileSync(isolated.logFile, 'utf8')).toContain('not_caught_up');
  }, patiently);

  expect(await operators.status({}, patiently)).toMatchObject({ caughtUp: false });
  network.heal();
  await eventually(async () => {
    expect(await operators.status({}, call)).toMatchObject({ caughtUp: true });
  }, patiently);
});
