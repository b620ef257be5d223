/**
 * Opens a folder: locks it, reads its files, and removes an incomplete record that was never
 * confirmed. It never guesses. If data that was durable is missing or wrong, the folder is damaged,
 * and the node must not start.
 *
 * Next: read-log.ts, choose-snapshot.ts, then wal.ts.
 */
import { randomBytes } from 'node:crypto';
import { basename } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { assert, fail, ok, type Result } from '@windlass/base';
import type { HardState, SnapshotDescription } from '@windlass/raft';
import { chooseSnapshot } from './choose-snapshot.ts';
import {
  createDamage,
  createDamageError,
  FailureLatch,
  type WalDamage,
  WalDamagedError,
  WalDamageKind,
} from './damage.ts';
import {
  syncData,
  systemFiles,
  temporarySuffix,
  type WalFile,
  type WalFiles,
  writeAt,
} from './files.ts';
import { logIdBytes } from './framed-file.ts';
import { readIdentity } from './identity-file.ts';
import {
  lockRetryMs,
  lockWaitMsDefault,
  markSyncDelayMsDefault,
  segmentBytesDefault,
  segmentBytesMax,
  segmentBytesMin,
  spareSegmentsMaxDefault,
} from './limits.ts';
import { createMarkFile, readMarkFile } from './mark-file.ts';
import { MarkKeeper } from './mark-keeper.ts';
import {
  identityName,
  lockName,
  markName,
  parseSegmentName,
  parseSnapshotName,
  segmentName,
} from './names.ts';
import { type ReadLog, readLog } from './read-log.ts';
import { recordSeed } from './record.ts';
import { SegmentPool } from './segment-pool.ts';
import { SnapshotStore } from './snapshot-store.ts';
import { hasCode } from './system-error.ts';
import type { Identity, OpenedWal, WalOptions } from './types.ts';
import { type CurrentSegment, WriteAheadLog } from './wal.ts';

type Settings = Required<WalOptions>;

/**
 * Opens the log of a node, or creates one if the folder is empty or missing. Damage is returned as
 * a value. System errors are thrown, except read errors of the disk (EIO).
 */
export async function openWal(
  folder: string,
  options: WalOptions = {},
): Promise<Result<OpenedWal, WalDamage>> {
  const settings = withDefaults(options);
  const { files } = settings;
  await files.makeFolder(folder);
  const release = await takeLock(files, `${folder}/${lockName}`, settings.lockWaitMs);
  if (release === null) {
    return fail(createDamage(WalDamageKind.InUse, lockName, 0, 'another process uses the folder'));
  }
  try {
    return ok(await openLocked(folder, settings, release));
  } catch (error) {
    release();
    if (error instanceof WalDamagedError) return fail(error.damage);
    throw error;
  }
}

function withDefaults(options: WalOptions): Settings {
  const settings = {
    segmentBytes: options.segmentBytes ?? segmentBytesDefault,
    spareSegmentsMax: options.spareSegmentsMax ?? spareSegmentsMaxDefault,
    markSyncDelayMs: options.markSyncDelayMs ?? markSyncDelayMsDefault,
    lockWaitMs: options.lockWaitMs ?? lockWaitMsDefault,
    observer: options.observer ?? {},
    files: options.files ?? systemFiles,
  };
  const { segmentBytes } = settings;
  assert(
    segmentBytes % 4_096 === 0 &&
      segmentBytes >= segmentBytesMin &&
      segmentBytes <= segmentBytesMax,
    `segmentBytes is a multiple of 4096 from ${segmentBytesMin} to ${segmentBytesMax}`,
  );
  assert(settings.spareSegmentsMax >= 1, 'spareSegmentsMax is at least 1');
  return settings;
}

async function takeLock(
  files: WalFiles,
  path: string,
  waitMs: number,
): Promise<(() => void) | null> {
  const deadlineMs = performance.now() + waitMs;
  for (;;) {
    const release = files.lock(path);
    if (release !== null || performance.now() >= deadlineMs) return release;
    await pause(lockRetryMs);
  }
}

async function openLocked(
  folder: string,
  settings: Settings,
  release: () => void,
): Promise<OpenedWal> {
  const { files } = settings;
  const names = await removeTemporary(files, folder);
  const readable = withReadErrors(files);
  if (!names.includes(markName)) await makeLog(files, folder, names);
  const { logId, mark } = await readMarkFile(readable, folder);
  const identity = names.includes(identityName)
    ? await readIdentity(readable, folder, logId)
    : null;
  const log = await readLog(readable, folder, names, logId, mark);
  if (identity === null && log.sequence > 0) {
    const message = 'is missing, but the folder has a log';
    throw createDamageError(WalDamageKind.MissingIdentity, identityName, 0, message);
  }
  // Do this before renaming or removing any file because of the log.
  await makeEndDurable(files, folder, log);
  // Do the same for file names, which may have changed just before the previous process exited.
  await files.syncFolder(folder);
  const chosen = await chooseSnapshot({ files: readable, folder, logId }, names, log.replay);
  const description = chosen.snapshot?.description ?? null;
  const stored = [chosen.older, chosen.snapshot].filter((each) => each !== null);
  const wal = await build(folder, settings, release, { logId, log, stored, identity });
  const hardState = computeStartState(log.replay.hardState, description, log.replay.last.index);
  const { last } = log.replay;
  if (description !== null && description.index > last.index) {
    // A leader can apply entries that only other nodes have on disk, so its snapshot can be ahead.
    await wal.rebase(description, { hardState, entries: [] });
  }
  const entries = log.replay.entriesAfter(description?.index ?? 0);
  const start = { hardState, snapshot: description, entries };
  return { wal, identity, start, tornBytes: log.tornBytes, warnings: chosen.warnings };
}

/** Removes incomplete files. Returns the names of the others. */
async function removeTemporary(files: WalFiles, folder: string): Promise<readonly string[]> {
  const names = await files.list(folder);
  for (const name of names.filter((each) => each.endsWith(temporarySuffix))) {
    await files.remove(`${folder}/${name}`);
  }
  return names.filter((name) => !name.endsWith(temporarySuffix));
}

/** The mark is created first. Without it, there must be no other files of a log. */
async function makeLog(files: WalFiles, folder: string, names: readonly string[]): Promise<void> {
  const other = names.find(
    (name) =>
      name === identityName || parseSegmentName(name) !== null || parseSnapshotName(name) !== null,
  );
  if (other !== undefined) {
    const message = `is missing, but ${other} exists`;
    throw createDamageError(WalDamageKind.MissingMark, markName, 0, message);
  }
  await createMarkFile(files, folder, randomBytes(logIdBytes));
}

type Found = {
  readonly logId: Buffer;
  readonly log: ReadLog;
  readonly stored: ConstructorParameters<typeof SnapshotStore>[1];
  readonly identity: Identity | null;
};

async function build(
  folder: string,
  settings: Settings,
  release: () => void,
  found: Found,
): Promise<WriteAheadLog> {
  const { files, segmentBytes, spareSegmentsMax, observer } = settings;
  const { logId, log, stored } = found;
  const latch = new FailureLatch((error) => observer.failed?.(error));
  const lastInUse = log.segments.at(-1)?.number ?? 0;
  const spares = await trimSpares(folder, settings, log);
  const poolSettings = { files, folder, segmentBytes, spareSegmentsMax, latch };
  const pool = new SegmentPool(poolSettings, lastInUse, spares);
  // Wait only for the very first segment.
  if (log.segments.length === 0) await pool.create();
  else pool.prepare();
  const markFile = await files.open(`${folder}/${markName}`, 'write');
  return new WriteAheadLog({
    files,
    folder,
    logId,
    segmentBytes,
    observer,
    latch,
    pool,
    snapshots: new SnapshotStore({ files, folder, logId, latch }, stored),
    mark: new MarkKeeper(markFile, recordSeed(logId), settings.markSyncDelayMs, latch),
    release,
    hasIdentity: found.identity !== null,
    segments: log.segments.slice(0, -1),
    current: await openCurrent(files, folder, log),
    floorIndex: log.replay.base.index,
    end: {
      sequence: log.sequence,
      checksum: log.checksum,
      last: log.replay.last,
      hardState: log.replay.hardState,
    },
  });
}

/**
 * Replaces an incomplete record by zeros, and makes the newest complete record durable, because the
 * node relies on it from now on. If the previous process exited during its sync, it may only be in
 * the page cache. If that sync failed, the kernel treats the pages as written, so they must be
 * written again before the sync. (Older records were synced before this one.)
 */
async function makeEndDurable(files: WalFiles, folder: string, log: ReadLog): Promise<void> {
  const segment = log.segments.at(-1);
  if (segment === undefined) return;
  const { endOffset, lastWrite, tornBytes } = log;
  const file = await files.open(`${folder}/${segmentName(segment.number)}`, 'write');
  try {
    await writeAt(file, lastWrite, endOffset - lastWrite.length);
    if (tornBytes > 0) await writeAt(file, Buffer.alloc(tornBytes), endOffset);
    await syncData(file);
  } finally {
    await file.close();
  }
}

/** Opens the segment for the next records. */
async function openCurrent(
  files: WalFiles,
  folder: string,
  log: ReadLog,
): Promise<CurrentSegment | null> {
  const segment = log.segments.at(-1);
  if (segment === undefined) return null;
  const file = await files.open(`${folder}/${segmentName(segment.number)}`, 'write');
  return { ...segment, file, offset: log.endOffset };
}

/** Removes spare segments that are surplus, have the wrong size or follow a gap, newest first. */
async function trimSpares(
  folder: string,
  settings: Settings,
  log: ReadLog,
): Promise<readonly number[]> {
  const { files, segmentBytes, spareSegmentsMax } = settings;
  const lastInUse = log.segments.at(-1)?.number ?? (log.spares[0]?.number ?? 1) - 1;
  const wrong = log.spares.findIndex(
    ({ number, fileBytes }, position) =>
      number !== lastInUse + 1 + position ||
      fileBytes !== segmentBytes ||
      position >= spareSegmentsMax,
  );
  const usable = wrong === -1 ? log.spares : log.spares.slice(0, wrong);
  for (const { number } of log.spares.slice(usable.length).toReversed()) {
    await files.remove(`${folder}/${segmentName(number)}`);
    await files.syncFolder(folder);
  }
  return usable.map(({ number }) => number);
}

/** A snapshot has only committed entries. Entries after the end of the log can't be applied. */
function computeStartState(
  found: HardState,
  snapshot: SnapshotDescription | null,
  lastIndex: number,
): HardState {
  const position = snapshot ?? { index: 0, term: 0 };
  const commit = Math.min(
    Math.max(found.commit, position.index),
    Math.max(lastIndex, position.index),
  );
  // A node knows the term of its newest entry. If the term is new to it, it hasn't voted in it.
  if (position.term > found.term) return { term: position.term, votedFor: 0, commit };
  return { ...found, commit };
}

/** Like `files`, but reads that fail with EIO throw WalDamagedError. */
function withReadErrors(files: WalFiles): WalFiles {
  return {
    ...files,
    open: async (path, mode) => withNamedReads(await files.open(path, mode), basename(path)),
  };
}

function withNamedReads(file: WalFile, name: string): WalFile {
  return {
    ...file,
    read: async (into, position) => {
      try {
        return await file.read(into, position);
      } catch (error) {
        if (!hasCode(error, 'EIO')) throw error;
        const message = "can't be read (EIO)";
        throw createDamageError(WalDamageKind.Unreadable, name, position, message);
      }
    },
  };
}
