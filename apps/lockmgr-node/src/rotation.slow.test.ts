import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createLockClient } from '@windlass/lock-client';
import { eventually, startRegions, temporaryFolder } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { patiently } from './testing/test-cluster.ts';

const names = ['ADMIN_TOKEN', 'PEER_TOKEN', 'REGION_TOKEN'];

it('uses rotated tokens without a restart, in both groups', { timeout: 200_000 }, async () => {
  const folder = temporaryFolder();
  const write = (version: string) => {
    for (const name of names) writeFileSync(join(folder.path, name), `${version}-value-of-${name}`);
  };
  write('older');
  const files = Object.fromEntries(names.map((name) => [`${name}_FILE`, join(folder.path, name)]));
  const env = { REGION_TOKEN: '', ...files };
  const { clusters, stop } = await startRegions({ sizes: { east: 3, west: 1 }, env });
  onTestFinished(() => stop().then(folder.remove));

  write('newer');
  for (const { logFile } of [...clusters.east.nodes, ...clusters.west.nodes]) {
    await eventually(() =>
      expect(readFileSync(logFile, 'utf8').match(/secret_reloaded/g)).toHaveLength(names.length),
    );
  }
  // Open connections aren't checked again. These two nodes need new ones, with the new tokens.
  const restarted = [clusters.east.nodes[0], clusters.west.nodes[0]].flatMap((node) => node ?? []);
  await Promise.all(restarted.map((node) => node.kill().then(node.start)));
  const seesSession = async (address: string, version: string) => {
    const token = `${version}-value-of-ADMIN_TOKEN`;
    const client = createLockClient({ addresses: [address], scope: 'global', token });
    onTestFinished(client.close);
    const lock = await eventually(() => client.acquire('key'), patiently);
    const [holder] = (await client.get('key')).lock.holders;
    await lock.release();
    return holder?.sessionId !== 0;
  };
  for (const address of clusters.east.addresses.slice(0, 2)) {
    expect(await seesSession(address, 'newer')).toBe(true);
    expect(await seesSession(address, 'older')).toBe(false);
  }
});
