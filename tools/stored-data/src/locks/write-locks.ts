/** Kills an old lock node that has holders and waiters, both in its snapshot and in its log. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { required } from '@windlass/base';
import { createLockClient, type LockClient } from '@windlass/lock-client';
import { eventually, stableLeaderEnv, startLockmgr } from '@windlass/testkit';
import { type Job, writeJson } from '../fixtures.ts';
import { compressFolder, readSavedNode } from './node.ts';

/** The maximum. After a restart, sessions and waits must outlast a slow test. */
const longMs = 300_000;

export async function writeLocks({ checkout, work, output }: Job): Promise<void> {
  lowerSnapshotThreshold(checkout);
  const program = join(checkout, 'apps/lockmgr-node/src/main.ts');
  const dataDir = join(work, 'first');
  const { addresses, nodes } = await startLockmgr({
    nodes: 1,
    dataDir,
    program,
    env: stableLeaderEnv,
  });
  const node = required(nodes[0], 'the node');
  const connect = (clientName: string) =>
    createLockClient({ addresses, clientName, ttlMs: longMs });
  const [ada, grace] = [connect('ada'), connect('grace')];

  await contend('in-snapshot', ada, grace);
  for (const client of [ada, grace]) await client.acquire('report', { mode: 'shared' });
  await ada.semaphore('workers', 3).acquire({ permits: 2 });
  while (!readFileSync(node.logFile, 'utf8').includes('snapshot_saved'))
    await grace.withLock('churn', async () => undefined);
  await contend('in-log', grace, ada);
  await ada.elect('leader', { value: 'ada.example.com' });
  await node.kill();

  const saved = join(output, 'locks');
  rmSync(saved, { recursive: true, force: true });
  compressFolder(node.dataFolder, saved);
  writeJson(output, 'locks.json', await readSavedNode(saved, join(work, 'second'), program));
}

async function contend(key: string, holder: LockClient, waiter: LockClient): Promise<void> {
  await holder.acquire(key, { metadata: `holds ${key}` });
  // It fails when the node is killed.
  waiter.acquire(key, { waitMs: longMs }).catch(() => undefined);
  await eventually(async () => (await holder.get(key)).lock?.waiterCount === 1);
}

/** With the real threshold, the fixture would have 32 MiB of log. */
function lowerSnapshotThreshold(checkout: string): void {
  const file = join(checkout, 'apps/lockmgr-node/src/replica/snapshots.ts');
  writeFileSync(file, readFileSync(file, 'utf8').replace(/(?<=logBytesMin = ).*/, '4096;'));
}
