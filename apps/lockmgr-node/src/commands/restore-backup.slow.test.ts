import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseSettings } from '@windlass/config';
import { LockMachine } from '@windlass/lock-machine';
import { acquire, LockCode } from '@windlass/lock-wire';
import { eventually, type TemporaryFolder, temporaryFolder } from '@windlass/testkit';
import { openWal } from '@windlass/wal';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { computeTokenFloor, streamSnapshot } from '../bootstrap/initial-state.ts';
import { settings as definition } from '../config.ts';
import { openReplica, toReplicaSettings } from '../replica/open-replica.ts';
import { backupHeader } from '../services/backup.ts';
import { type RestoreDeps, restoreBackup } from './restore.ts';

const tokenFloor = computeTokenFloor(Date.UTC(2026, 6, 1));
const session = 7;

let folder: TemporaryFolder;
beforeEach(() => {
  folder = temporaryFolder();
});
afterEach(() => folder.remove());

/** An idle session that holds a lock, and another session that waits for the lock. */
function oldMachine(token: number): LockMachine {
  const machine = new LockMachine();
  const open = { kind: 'open-session', ttlMs: 30_000, clientName: 'old' } as const;
  const operation = acquire({ sequence: 1, key: 'invoice-42', waitMs: 1_000 });
  machine.apply({ index: 5, term: 3 }, [
    { kind: 'raise-tokens', floor: token },
    { ...open, sessionId: session },
    { ...open, sessionId: 8 },
    { kind: 'operation', sessionId: session, operation },
    { kind: 'operation', sessionId: 8, operation },
  ]);
  machine.apply({ index: 6, term: 3 }, [
    { kind: 'session-silent', sessionId: session, remainingMs: 1_000, lastIndex: 5, term: 3 },
  ]);
  return machine;
}

async function writeBackup(machine: LockMachine): Promise<string> {
  const chunks: Uint8Array[] = [backupHeader];
  for await (const chunk of streamSnapshot(machine)) chunks.push(chunk);
  const file = join(folder.path, 'backup');
  await writeFile(file, Buffer.concat(chunks));
  return file;
}

function createDeps(file: string, ids: readonly number[] = [100, 200]): RestoreDeps {
  const left = [...ids];
  return {
    file,
    dataFolder: join(folder.path, 'data'),
    nodeName: 'lockmgr-0',
    address: 'lockmgr-0:9090',
    regionId: 'us-east',
    tokenFloor,
    newId: () => left.shift() ?? 0,
  };
}

/** The node that would start from the folder. */
async function started() {
  const opened = await openWal(join(folder.path, 'data/log'));
  if (!opened.ok) throw new Error(opened.error.message);
  const { identity, start, wal } = opened.value;
  const parsed = parseSettings(definition, {});
  if (!parsed.ok || identity === null) throw new Error('no identity');
  const settings = toReplicaSettings(parsed.value, identity, () => 1);
  const replica = await openReplica(settings, wal, start);
  await wal.close();
  return { identity, replica };
}

it('creates a cluster of one voter with new IDs, and keeps sessions, locks and queues', async () => {
  const restored = await restoreBackup(createDeps(await writeBackup(oldMachine(50))));
  const counts = { sessions: 2, locks: 1, waiters: 1 };
  expect(restored).toMatchObject({ ok: true, value: { ...counts, clusterId: 200, nodeId: 100 } });
  const { identity, replica } = await started();
  expect(identity).toMatchObject({ clusterId: 200, nodeId: 100, name: 'lockmgr-0' });
  expect(replica.raft.status().configuration).toEqual({
    voters: [100],
    outgoing: [],
    learners: [],
    members: [{ id: 100, name: 'lockmgr-0', address: 'lockmgr-0:9090' }],
  });
  expect(replica.machine.counts()).toMatchObject(counts);
  expect(replica.machine.get('invoice-42')?.holders).toMatchObject([
    { sessionId: session, token: 51 },
  ]);
});

it('resets the TTL of every session', async () => {
  await restoreBackup(createDeps(await writeBackup(oldMachine(50))));
  const { replica } = await started();
  expect([...replica.machine.sessions()].map(({ remainingMs }) => remainingMs)).toEqual([
    null,
    null,
  ]);
});

it('raises the tokens to the floor', async () => {
  const restored = await restoreBackup(createDeps(await writeBackup(oldMachine(50))));
  expect(restored).toMatchObject({ value: { tokenBefore: 51, tokenAfter: tokenFloor } });
  expect((await started()).replica.machine.counts().lastToken).toBe(tokenFloor);
});

it('fails if the clock is behind the backup, because tokens would be issued again', async () => {
  const rejected = await restoreBackup(createDeps(await writeBackup(oldMachine(tokenFloor - 1))));
  expect(rejected).toEqual({ ok: false, error: expect.stringContaining('--token-floor') });
  expect(await readdir(folder.path)).toEqual(['backup']);
});

it('continues with a higher log index, so that watches report a gap', async () => {
  const file = await writeBackup(oldMachine(50));
  const first = await restoreBackup(createDeps(file));
  const index = first.ok ? first.value.index : 0;
  expect(index).toBeGreaterThan(16 * 365 * 24 * 3_600_000);
  expect((await started()).replica.machine.appliedIndex).toBe(index);
});

it("rejects a folder that isn't empty, and doesn't change it", async () => {
  const deps = createDeps(await writeBackup(oldMachine(50)));
  await mkdir(deps.dataFolder);
  await writeFile(join(deps.dataFolder, 'candidate-id'), '1\n');
  const rejected = await restoreBackup(deps);
  expect(rejected).toMatchObject({ ok: false, error: expect.stringContaining('(candidate-id)') });
  expect(await readdir(deps.dataFolder)).toEqual(['candidate-id']);
});

it("accepts a new volume with an interrupted restore, but doesn't restore twice", async () => {
  const deps = createDeps(await writeBackup(oldMachine(50)), [1, 2, 3, 4]);
  await mkdir(join(deps.dataFolder, 'lost+found'), { recursive: true });
  await mkdir(join(deps.dataFolder, 'log.restoring'));
  await writeFile(join(deps.dataFolder, 'log.restoring/mark'), 'half');
  expect(await restoreBackup(deps)).toMatchObject({ ok: true });
  expect((await readdir(deps.dataFolder)).toSorted()).toEqual(['log', 'lost+found']);
  expect(await restoreBackup(deps)).toMatchObject({ ok: false });
});

it('creates one complete log, even if two restores use the same folder', async () => {
  const file = await writeBackup(oldMachine(50));
  const first = restoreBackup(createDeps(file, [1, 2]));
  const { dataFolder } = createDeps(file);
  await eventually(async () => {
    const names = await readdir(dataFolder, { recursive: true });
    expect(names.some((name) => name.endsWith('/mark'))).toBe(true);
  });
  const results = await Promise.allSettled([first, restoreBackup(createDeps(file, [3, 4]))]);
  const isDone = results.map(({ status }) => status === 'fulfilled');
  expect(isDone.filter(Boolean)).toHaveLength(1);
  const { identity, replica } = await started();
  expect(identity.clusterId).toBe(isDone[0] ? 2 : 4);
  expect(replica.machine.counts()).toMatchObject({ sessions: 2, locks: 1 });
});

it.each([
  ['not a backup', (bytes: Buffer) => bytes.subarray(1), "isn't a backup"],
  ['truncated', (bytes: Buffer) => bytes.subarray(0, -9), "the backup can't be restored"],
  [
    'altered',
    (bytes: Buffer) => Buffer.concat([bytes.subarray(0, -20), bytes.subarray(-20).reverse()]),
    "the backup can't be restored",
  ],
])('rejects a file that is %s, and creates nothing', async (_, corrupt, message) => {
  const file = await writeBackup(oldMachine(50));
  const { readFile } = await import('node:fs/promises');
  await writeFile(file, corrupt(await readFile(file)));
  const rejected = await restoreBackup(createDeps(file));
  expect(rejected).toMatchObject({ ok: false, error: expect.stringContaining(message) });
  expect(await readdir(folder.path)).toEqual(['backup']);
});

it('keeps the stored results of the old cluster', async () => {
  const machine = oldMachine(50);
  await restoreBackup(createDeps(await writeBackup(machine)));
  const { replica } = await started();
  const operation = acquire({ sequence: 1, key: 'invoice-42', waitMs: 1_000 });
  const { results } = replica.machine.apply({ index: replica.machine.appliedIndex + 1, term: 2 }, [
    { kind: 'operation', sessionId: session, operation },
  ]);
  expect(results).toMatchObject([{ result: { code: LockCode.Ok, token: 51 } }]);
});
