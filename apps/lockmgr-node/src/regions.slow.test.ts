/** GLOBAL locks on real processes: three regions, one of which has three nodes behind one address. */
import { required } from '@windlass/base';
import { createLockClient, type LockClient } from '@windlass/lock-client';
import { skipOutages } from '@windlass/lock-client/testing';
import {
  eventually,
  type LockmgrCluster,
  type LockmgrRegions,
  runExample,
  runTypescript,
  shellExamples,
  stableLeaderEnv,
  startRegions,
  temporaryFolder,
} from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { patiently, withRetries } from './testing/test-cluster.ts';

type Region = 'east' | 'south' | 'west';

const clients: LockClient[] = [];
let regions: LockmgrRegions<Region> | null = null;

beforeAll(async () => {
  regions = await startRegions({ sizes: { east: 3, south: 1, west: 1 }, env: stableLeaderEnv });
}, 200_000);

afterAll(async () => {
  await Promise.all(clients.map((client) => client.close()));
  await regions?.stop();
}, 60_000);

function getCluster(region: Region): LockmgrCluster {
  return required(regions, 'the regions').clusters[region];
}

function clientIn(region: Region, scope: 'regional' | 'global' = 'global'): LockClient {
  const client = createLockClient({ addresses: getCluster(region).addresses, scope });
  clients.push(client);
  return client;
}

describe('global locks', { timeout: 200_000 }, () => {
  it('have one holder in all regions, with increasing tokens', async () => {
    const [west, south] = [clientIn('west'), clientIn('south')];
    const first = await eventually(() => clientIn('east').acquire('invoice'), patiently);
    expect(await west.tryAcquire('invoice')).toBeNull();
    const waiting = south.acquire('invoice');
    await first.release();
    const second = await waiting;
    expect(second.token).toBeGreaterThan(first.token);
    expect((await west.get('invoice')).lock.holders).toHaveLength(1);
    await second.release();
  });

  it('are separate from regional locks', async () => {
    const everywhere = clientIn('east');
    const here = clientIn('east', 'regional');
    await using _global = await everywhere.acquire('report');
    await using _regional = await here.acquire('report');
    expect((await here.get('report')).lock.holders).toHaveLength(1);
  });

  it("can be taken through a node that isn't a member yet, like regional ones", async () => {
    const extra = await getCluster('east').launchExtra();
    for (const scope of ['global', 'regional'] as const) {
      const client = createLockClient({ addresses: [extra.address], scope });
      clients.push(client);
      expect(await (await client.acquire('early')).release()).toEqual({ lost: false });
    }
    await extra.stop();
  });

  it('can be listed and watched', async () => {
    const [east, west] = [clientIn('east'), clientIn('west')];
    const { index } = await eventually(() => east.get('seen'), patiently);
    const watch = skipOutages(west.watch({ prefix: 'seen', afterIndex: index }));
    await using lock = await east.acquire('seen');
    expect(await watch.next()).toMatchObject({ value: { kind: 'events' } });
    await watch.return();
    const { value: page } = await west.list({ prefix: 'seen' }).next();
    expect(page).toMatchObject({ locks: [{ key: lock.key }] });
  });

  it('can be inspected with the documented commands, like regional locks', async () => {
    const [address = ''] = getCluster('east').addresses;
    const folder = temporaryFolder();
    const run = (document: string, part: string) => {
      const example = required(
        shellExamples(document).find((each) => each.includes(part)),
        part,
      );
      const script = example
        // The lines before this one start another cluster.
        .replace(/^.*(?=grpcurl -plaintext 127)/s, '')
        .replaceAll(/^(?:TOKEN|kubectl|sleep|kill).*$/gm, '')
        .replaceAll(/localhost:9090|127\.0\.0\.1:19090/g, address);
      return runExample(script, { cwd: folder.path });
    };
    expect(await run('docs/locks/clients.md', 'call ')).toMatch(/"key": "invoice-42"/);
    expect(await run('docs/runbooks/lock-members.md', 'call Status')).toContain('lockmgr-0');
    expect(await run('docs/runbooks/region-lost.md', 'Status')).toContain('west/lockmgr-0');
    expect(await run('docs/locks/regions.md', 'Status')).toContain('west/lockmgr-0');
    expect(await run('apps/lockmgr-node/README.md', 'Status')).toContain('lockmgr-0');
    folder.remove();
  });

  it('can be acquired as the documentation shows', async () => {
    const complete = (example = '') => `
      import { createLockClient } from '@windlass/lock-client';
      const invoice = 42;
      const saveInvoice = async (...written) => console.log(...written);
      ${example.replace('lockmgr.lockmgr-us-east.svc:9090', getCluster('west').addresses[0] ?? '')}
      await locks.close();`;
    expect(await runTypescript('docs/locks/regions.md', complete)).toMatch(/^42 [1-9]\d*\n$/);
  });

  it('survive the loss of any region, including the one with the leader', async () => {
    const client = clientIn('east');
    const before = await client.acquire('kept');
    await Promise.all(getCluster('west').nodes.map((node) => node.kill()));
    const other = clientIn('south');
    expect(await withRetries(() => other.tryAcquire('kept'))).toBeNull();
    const after = await eventually(() => other.acquire('new'), patiently);
    expect(after.token).toBeGreaterThan(before.token);
    expect(before.signal.aborted).toBe(false);
    await Promise.all(getCluster('west').nodes.map((node) => node.start()));
    const returned = clientIn('west');
    expect(await withRetries(() => returned.tryAcquire('kept'))).toBeNull();
  });
});
