/**
 * Operators add a region, remove one, and recover from a loss of quorum. Uses real processes, one
 * for each region.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { createLockClient, type LockClient } from '@windlass/lock-client';
import {
  eventually,
  freePorts,
  type LockmgrCluster,
  type LockmgrNode,
  startLockmgr,
  temporaryFolder,
} from '@windlass/testkit';
import { afterAll, expect, it } from 'vitest';
import { connectOperator } from './testing/operator.ts';
import { runCommand } from './testing/run-command.ts';
import { patiently, testTimeoutMs, withRetries } from './testing/test-cluster.ts';

const names = ['east', 'west', 'south'] as const;
type Region = (typeof names)[number];

const folder = temporaryFolder();
const clusters = new Map<Region, LockmgrCluster>();
const closings: (() => unknown)[] = [];
/** The regions in the settings, used from the next start of each region. */
let listed: readonly Region[] = ['east', 'west'];

afterAll(async () => {
  for (const close of closings) await close();
  await Promise.all([...clusters.values()].map((cluster) => cluster.stop()));
  folder.remove();
}, 60_000);

async function start(region: Region, ports: ReadonlyMap<Region, number>): Promise<void> {
  const cluster = await startLockmgr({
    nodes: 1,
    dataDir: join(folder.path, region),
    env: { ...common, REGION_ID: region, REGION_TOKEN: 'a-token-of-the-regions' },
    nodeEnv: () => ({
      REGION_PORT: String(ports.get(region)),
      REGION_PEERS: listed
        .filter((name) => name !== region)
        .map((name) => `${name}=127.0.0.1:${ports.get(name)}`)
        .join(),
    }),
  });
  clusters.set(region, cluster);
}

const adminToken = 'a-token-of-operators';
const ttlMs = 20_000;
const common = {
  ADMIN_TOKEN: adminToken,
  LOCK_DEFAULT_TIMEOUT_MS: '20000',
  LOCK_MAX_TIMEOUT_MS: '20000',
};

function getNode(region: Region): LockmgrNode {
  const node = clusters.get(region)?.nodes[0];
  if (node === undefined) throw new Error(`${region} was not started`);
  return node;
}

function clientIn(region: Region): LockClient {
  const client = createLockClient({ addresses: [getNode(region).address], scope: 'global', ttlMs });
  closings.push(client.close);
  return client;
}

function operatorIn(region: Region) {
  const operator = connectOperator(getNode(region).address, adminToken);
  closings.push(operator.close);
  return operator;
}

function command(region: Region, argv: readonly string[]) {
  const { address, dataFolder } = getNode(region);
  return runCommand(argv, {
    ...common,
    REGION_ID: region,
    DATA_FOLDER: dataFolder,
    ADVERTISED_ADDRESS: address,
  });
}

/** Also waits until east has noticed it. */
async function lose(region: Region): Promise<void> {
  await getNode(region).kill();
  const east = operatorIn('east');
  await eventually(async () => expect((await east.status()).leaderId).toBe(0n), patiently);
}

async function reinstall(region: Region): Promise<void> {
  await getNode(region).stop();
  rmSync(getNode(region).dataFolder, { recursive: true });
  await getNode(region).start();
}

async function restart(regions: readonly Region[]): Promise<void> {
  for (const region of regions) {
    await getNode(region).stop();
    await getNode(region).start();
  }
}

it(
  'can be added, removed, and created again, as documented',
  async () => {
    const ports = await freePorts(names.length);
    const regionPorts = new Map(names.map((name, index) => [name, ports[index] ?? 0]));
    await Promise.all(listed.map((region) => start(region, regionPorts)));
    const held = await eventually(() => clientIn('east').acquire('kept'), patiently);
    const fetchRegions = async (region: Region) => (await operatorIn(region).status()).regions;
    const expectedRegions = (ids: readonly Region[], mayBeLost: boolean) =>
      ids.toSorted().map((id) => expect.objectContaining({ id, mayBeLost }));
    await eventually(
      async () =>
        expect(await fetchRegions('west')).toEqual(expectedRegions(['east', 'west'], false)),
      patiently,
    );

    listed = names;
    await restart(['east', 'west']);
    await start('south', regionPorts);
    await eventually(async () => {
      const { leaderAddress } = await operatorIn('east').status();
      // The follower forwards the call to the leader.
      const follower = leaderAddress === 'east/lockmgr-0' ? 'west' : 'east';
      await operatorIn(follower).add('south/lockmgr-0');
    }, patiently);
    for (const region of names) {
      await eventually(
        async () => expect(await fetchRegions(region)).toEqual(expectedRegions(names, true)),
        patiently,
      );
    }
    expect(await clientIn('south').tryAcquire('kept')).toBeNull();

    await operatorIn('south').remove('west/lockmgr-0');
    await getNode('west').stop();
    listed = ['east', 'south'];
    await restart(listed);
    expect(await withRetries(() => clientIn('south').tryAcquire('kept'))).toBeNull();

    // No majority is left.
    const early = await command('east', ['reset-regions']);
    expect(early).toMatchObject({ exitCode: 3, stderr: expect.stringContaining('has a leader') });
    await lose('south');
    listed = ['east', 'west'];
    await reinstall('west');
    expect(await command('east', ['reset-regions'])).toMatchObject({ exitCode: 0 });
    await restart(['east']);
    const afterReset = await eventually(() => clientIn('west').acquire('kept'), patiently);
    expect(afterReset.token).toBeGreaterThan(held.token);
  },
  2 * testTimeoutMs,
);
