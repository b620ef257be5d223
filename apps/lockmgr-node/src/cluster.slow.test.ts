/** A cluster of real processes: how it is created, and what happens to a node without data. */
import { mkdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { createLockClient } from '@windlass/lock-client';
import { skipOutages } from '@windlass/lock-client/testing';
import { eventually, freePorts, startLockmgr, temporaryFolder } from '@windlass/testkit';
import { openWal, type Wal } from '@windlass/wal';
import { describe, expect, it } from 'vitest';
import { loadCandidateId } from './bootstrap/candidate-id.ts';
import { createInitialState, streamSnapshot } from './bootstrap/initial-state.ts';
import { patiently, testCluster } from './testing/test-cluster.ts';

const deadlineMs = 5_000;
const { cleanUp, connect, cluster } = testCluster();

/** Starts another cluster, for tests that prepare its data or stop it. */
async function startCluster(
  nodes: number,
  prepare: (folder: string, ports: readonly number[]) => Promise<void> = () => Promise.resolve(),
) {
  const folder = temporaryFolder();
  cleanUp(folder.remove);
  const ports = await freePorts(nodes);
  await prepare(folder.path, ports);
  const started = await startLockmgr({ dataDir: folder.path, nodes, ports });
  cleanUp(started.stop);
  return started;
}

/** The log of a node that hasn't started yet. The caller must close it. */
async function emptyLog(dataFolder: string): Promise<Wal> {
  const log = join(dataFolder, 'log');
  await mkdir(log, { recursive: true });
  const opened = await openWal(log);
  if (!opened.ok) throw opened.error;
  return opened.value.wal;
}

describe('a cluster of three', () => {
  it('is created even if a node crashed while becoming a member', async () => {
    const { nodes } = await startCluster(3, async (folder) => {
      const wal = await emptyLog(join(folder, 'lockmgr-1', 'data'));
      await wal.setIdentity({ clusterId: 5, nodeId: 77, name: 'lockmgr-1', attributes: {} });
      await wal.close();
    });
    const statuses = nodes.map(({ address }) =>
      connect(address).operators.status({}, { deadlineMs }),
    );
    const ids = (await Promise.all(statuses)).map(({ clusterId }) => clusterId);
    expect(new Set(ids).size).toBe(1);
    expect(ids).not.toContain(5n);
  });

  it('is created even if only one node was notified', async () => {
    const { nodes } = await startCluster(3, async (folder, ports) => {
      const members = ports.map((port, index) => ({
        id: index + 1,
        name: `lockmgr-${index}`,
        address: `127.0.0.1:${port}`,
      }));
      for (const { id, name } of members) {
        await mkdir(join(folder, name, 'data'), { recursive: true });
        await loadCandidateId(join(folder, name, 'data'), () => id);
      }
      const wal = await emptyLog(join(folder, 'lockmgr-1', 'data'));
      await wal.setIdentity({ clusterId: 5, nodeId: 2, name: 'lockmgr-1', attributes: {} });
      const voters = members.map(({ id }) => id);
      const configuration = { voters, outgoing: [], learners: [], members };
      const { description, hardState, machine } = createInitialState(configuration, 1);
      await wal.receiveSnapshot(description, streamSnapshot(machine));
      await wal.installSnapshot({ snapshot: description, hardState, entries: [] });
      await wal.close();
    });
    for (const { address } of nodes) {
      const { clusterId } = await connect(address).operators.status({}, { deadlineMs });
      expect(clusterId).toBe(5n);
    }
  });

  it.each([
    ['disk', ''],
    ['log only', 'log'],
  ])('accepts a node that has lost its %s, with a new ID', async (_, part) => {
    const { leader, followers } = await cluster().roles();
    const [lost] = followers;
    const before = await connect(lost.address).operators.status({}, { deadlineMs });
    await lost.kill();
    await rm(join(lost.dataFolder, part), { recursive: true });
    await lost.start();
    await eventually(async () => {
      const { operators } = connect(leader.address);
      const { members } = await operators.status({}, { deadlineMs });
      expect(members).toHaveLength(3);
      expect(members.map(({ id }) => id)).not.toContain(before.memberId);
      expect(members.map(({ role }) => role)).toEqual([1, 1, 1]);
    }, patiently);
    const after = await connect(lost.address).operators.status({}, { deadlineMs });
    expect(after.clusterId).toBe(before.clusterId);
  });

  it('shuts down without waiting for sessions and watches', async () => {
    // Retried, because the client may be too busy to react in time.
    await eventually(async () => expect(await stopsCleanly()).toBe(true), patiently);
  });

  async function stopsCleanly(): Promise<boolean> {
    const started = await startCluster(1);
    const [node] = started.nodes;
    if (node === undefined) throw new Error('no node');
    const client = createLockClient({ addresses: [node.address] });
    cleanUp(client.close);
    const { index: afterIndex } = await client.get('k');
    await client.acquire('k');
    const watch = skipOutages(client.watch({ afterIndex }));
    expect(await watch.next()).toMatchObject({ value: { kind: 'events' } });
    await node.stop();
    await watch.return();
    return !(await readFile(node.logFile, 'utf8')).includes('grpc_calls_broken_off');
  }
});
