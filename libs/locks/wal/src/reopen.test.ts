/** Crashes at critical moments: between a write and its sync, or during a rename. */
import { seededRandom } from '@windlass/base';
import { expect, it } from 'vitest';
import { MemoryDisk, systemError } from './testing/memory-disk.ts';
import { command, generateState, identity, snapshotAt } from './testing/sample-data.ts';
import { opened } from './testing/workload.ts';

const folder = '/node';

it('syncs the data that it finds on opening, because the node relies on it', async () => {
  const disk = new MemoryDisk();
  const options = { segmentBytes: 4_096, lockWaitMs: 0, files: disk.files() };
  const first = await opened(folder, options);
  await first.wal.setIdentity(identity);
  const hardState = { term: 1, votedFor: 7, commit: 0 };
  await first.wal.append({ hardState, entries: [command(1, 1, 50)] });
  // The process ends after the write, but before the end of its sync.
  disk.fault = (kind, path) => {
    if (kind === 'sync') throw systemError('EIO', path);
  };
  const vote = { term: 2, votedFor: 3, commit: 1 };
  const batch = { hardState: vote, entries: [command(2, 2, 50)] };
  await expect(first.wal.append(batch)).rejects.toThrow('EIO');
  await first.wal.close();
  disk.fault = () => undefined;

  const second = await opened(folder, options);
  expect(second.start.entries.map(({ index }) => index)).toEqual([1, 2]);
  expect(second.start.hardState).toEqual(vote);
  const left = disk.crashed('nothing-unsynced', seededRandom('reopen'));
  await second.wal.close();

  const third = await opened(folder, { ...options, files: left.files() });
  expect(third.start.entries.map(({ index }) => index)).toEqual([1, 2]);
  expect(third.start.hardState).toEqual(vote);
  await third.wal.close();
});

it('survives a power failure at any moment of the start, after an install with a failed sync', async () => {
  const disk = new MemoryDisk();
  const options = { segmentBytes: 4_096, lockWaitMs: 0, files: disk.files() };
  const first = await opened(folder, options);
  await first.wal.setIdentity(identity);
  const hardState = { term: 1, votedFor: 0, commit: 0 };
  await first.wal.append({ hardState, entries: [command(1, 1, 50), command(2, 1, 50)] });
  // The leader has other entries than this log.
  const snapshot = snapshotAt(2, 2);
  await first.wal.receiveSnapshot(snapshot, generateState(snapshot));
  disk.fault = (kind, path) => {
    if (kind === 'sync') throw systemError('EIO', path);
  };
  const batch = { snapshot, hardState: { term: 2, votedFor: 0, commit: 2 }, entries: [] };
  await expect(first.wal.installSnapshot(batch)).rejects.toThrow('EIO');
  await first.wal.close();

  const left: MemoryDisk[] = [];
  disk.fault = () => left.push(disk.crashed('nothing-unsynced', seededRandom('install')));
  const second = await opened(folder, options);
  await second.wal.close();
  expect(second.start.snapshot).toEqual(snapshot);
  for (const each of left) {
    const { wal } = await opened(folder, { ...options, files: each.files() });
    await wal.close();
  }
});

it('keeps an installed snapshot while the same one is received again', async () => {
  const disk = new MemoryDisk();
  const options = { segmentBytes: 4_096, lockWaitMs: 0 };
  const first = await opened(folder, { ...options, files: disk.files() });
  await first.wal.setIdentity(identity);
  const snapshot = snapshotAt(9, 1);
  const hardState = { term: 1, votedFor: 0, commit: 9 };
  await first.wal.receiveSnapshot(snapshot, generateState(snapshot));
  await first.wal.installSnapshot({ snapshot, hardState, entries: [] });
  let left = disk;
  async function* half() {
    yield* generateState(snapshot);
    left = disk.crashed('process', seededRandom('received'));
  }
  await first.wal.receiveSnapshot(snapshot, half());
  await first.wal.close();
  expect(left.paths().filter((path) => path.includes('snapshot-'))).toHaveLength(2);

  const second = await opened(folder, { ...options, files: left.files() });
  expect(second.start.snapshot).toEqual(snapshot);
  await second.wal.close();
  expect(left.paths().filter((path) => path.includes('snapshot-'))).toHaveLength(1);
});

it('does not use its own snapshot if a newer one was installed during the rename', async () => {
  const disk = new MemoryDisk();
  const files = disk.files();
  const [named, installed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let isHeld = false;
  const slow = {
    ...files,
    syncFolder: async (path: string) => {
      if (isHeld) {
        isHeld = false;
        named.resolve();
        await installed.promise;
      }
      await files.syncFolder(path);
    },
  };
  const { wal } = await opened(folder, { segmentBytes: 4_096, lockWaitMs: 0, files: slow });
  await wal.setIdentity(identity);
  const hardState = { term: 1, votedFor: 0, commit: 2 };
  await wal.append({ hardState, entries: [command(1, 1, 50), command(2, 1, 50)] });
  const snapshot = snapshotAt(9, 1);
  await wal.receiveSnapshot(snapshot, generateState(snapshot));
  isHeld = true;
  const saved = wal.saveSnapshot(snapshotAt(2, 1), generateState({ index: 2, term: 1 }));
  await named.promise;
  await wal.installSnapshot({ snapshot, hardState: { ...hardState, commit: 9 }, entries: [] });
  installed.resolve();
  await saved;
  expect(wal.openSnapshot()?.description.index).toBe(9);
  expect(wal.stats().snapshotIndex).toBe(9);
  await wal.close();
  expect(disk.paths().filter((path) => path.includes('snapshot-'))).toHaveLength(1);
});
