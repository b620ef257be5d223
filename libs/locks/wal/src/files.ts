/**
 * The file system functions that the log needs. Tests replace them by a disk that fails, loses
 * unsynced data, or writes only parts. The two functions on the hot path have callbacks, because a
 * promise would cost more than the call itself.
 *
 * Next: wal.ts.
 */
import { close, constants, fdatasync, fstat, open, read, write, writeSync } from 'node:fs';
import { mkdir, open as openHandle, readdir, rename, rm } from 'node:fs/promises';
import { dirname, resolve as resolvePath } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { promisify } from 'node:util';

type WriteDone = (error: Error | null, written: number) => void;
export type SyncDone = (error: Error | null) => void;

export type WalFile = AsyncDisposable & {
  /** Writes bytes[start, start + length) at the position. It may write less, like pwrite(2). */
  readonly write: (
    bytes: Uint8Array,
    start: number,
    length: number,
    position: number,
    done: WriteDone,
  ) => void;
  /** Makes the content and the size durable, like fdatasync(2). */
  readonly dataSync: (done: SyncDone) => void;
  /** Fills the buffer. Returns the number of bytes, which is lower only at the end of the file. */
  readonly read: (into: Uint8Array, position: number) => Promise<number>;
  readonly sizeBytes: () => Promise<number>;
  readonly close: () => Promise<void>;
};

export type OpenMode = 'read' | 'write' | 'create';

export type WalFiles = {
  /** 'create' empties an existing file. Rejects with the system error. */
  readonly open: (path: string, mode: OpenMode) => Promise<WalFile>;
  /** Replaces an existing target. */
  readonly rename: (from: string, to: string) => Promise<void>;
  readonly remove: (path: string) => Promise<void>;
  /** Names of the files in the folder, sorted. */
  readonly list: (folder: string) => Promise<readonly string[]>;
  /** Creates the folder and its parents, if they don't exist, and makes their names durable. */
  readonly makeFolder: (folder: string) => Promise<void>;
  /** Makes the file names in the folder durable. */
  readonly syncFolder: (folder: string) => Promise<void>;
  /** Exclusive until released or until the process ends in any way. Null if already locked. */
  readonly lock: (path: string) => (() => void) | null;
};

const flagsByMode: Readonly<Record<OpenMode, number>> = {
  read: constants.O_RDONLY,
  write: constants.O_RDWR,
  create: constants.O_RDWR | constants.O_CREAT | constants.O_TRUNC,
};

/** Only this user can read the files, because lock names may be confidential. */
const fileMode = 0o600;
const folderMode = 0o700;

/**
 * Smaller writes are synchronous. They only copy to the page cache, which takes microseconds. A
 * thread of the pool would cost 0.1 ms. Only the sync waits for the disk.
 */
const inlineWriteBytesMax = 256 * 1024;

/** The real file system. */
export const systemFiles: WalFiles = {
  open: async (path, mode) => systemFile(await promisify(open)(path, flagsByMode[mode], fileMode)),
  rename,
  remove: (path) => rm(path, { force: true }),
  list: async (folder) => (await readdir(folder)).sort(),
  makeFolder: (folder) => makeFolder(folder, syncFolder),
  syncFolder,
  lock: lockFile,
};

async function syncFolder(folder: string): Promise<void> {
  await using handle = await openHandle(folder, 'r');
  await handle.sync();
}

export async function makeFolder(folder: string, sync: WalFiles['syncFolder']): Promise<void> {
  const first = await mkdir(folder, { recursive: true, mode: folderMode });
  if (first === undefined) return;
  // A new folder can disappear in a power failure until its parent is synced.
  const top = dirname(resolvePath(first));
  for (let each = resolvePath(folder); each !== top; each = dirname(each))
    await sync(dirname(each));
}

function systemFile(descriptor: number): WalFile {
  const readOnce = (into: Uint8Array, position: number) =>
    promisify(read)(descriptor, into, 0, into.length, position);
  const closeFile = () => promisify(close)(descriptor);
  return {
    write: (bytes, start, length, position, done) => {
      if (length > inlineWriteBytesMax) {
        write(descriptor, bytes, start, length, position, done);
        return;
      }
      let written: number;
      try {
        written = writeSync(descriptor, bytes, start, length, position);
      } catch (error) {
        done(error instanceof Error ? error : new Error(String(error)), 0);
        return;
      }
      done(null, written);
    },
    dataSync: (done) => fdatasync(descriptor, done),
    read: async (into, position) => {
      let filled = 0;
      while (filled < into.length) {
        const { bytesRead } = await readOnce(into.subarray(filled), position + filled);
        if (bytesRead === 0) break;
        filled += bytesRead;
      }
      return filled;
    },
    sizeBytes: async () => (await promisify(fstat)(descriptor)).size,
    close: closeFile,
    [Symbol.asyncDispose]: closeFile,
  };
}

/** Writes all bytes, with several calls if necessary. */
export function writeAll(
  file: WalFile,
  bytes: Uint8Array,
  start: number,
  length: number,
  position: number,
  done: SyncDone,
): void {
  file.write(bytes, start, length, position, (error, written) => {
    if (error !== null) done(error);
    else if (written === length) done(null);
    else if (written === 0) done(new Error('the system wrote 0 bytes'));
    else writeAll(file, bytes, start + written, length - written, position + written, done);
  });
}

export function writeAt(file: WalFile, bytes: Uint8Array, position: number): Promise<void> {
  return promisify(writeAll)(file, bytes, 0, bytes.length, position);
}

export function syncData(file: WalFile): Promise<void> {
  return promisify(file.dataSync)();
}

/** Replaces a file atomically: writes it under another name, and renames it. */
export async function replaceFile(
  files: WalFiles,
  folder: string,
  name: string,
  bytes: Uint8Array,
): Promise<void> {
  const temporary = `${folder}/${name}${temporarySuffix}`;
  const file = await files.open(temporary, 'create');
  try {
    await writeAt(file, bytes, 0);
    await syncData(file);
  } finally {
    await file.close();
  }
  await files.rename(temporary, `${folder}/${name}`);
  await files.syncFolder(folder);
}

/** Suffix of incomplete files. The next start removes them. */
export const temporarySuffix = '.tmp';

/** Reads a whole file. */
export async function readWhole(files: WalFiles, path: string): Promise<Buffer> {
  await using file = await files.open(path, 'read');
  const bytes = Buffer.alloc(await file.sizeBytes());
  const count = await file.read(bytes, 0);
  return bytes.subarray(0, count);
}

/** SQLITE_BUSY, from SQLite's list of result codes. */
const sqliteBusy = 5;

/**
 * Allows only one process per folder. Node.js has no flock, but SQLite holds a kernel lock
 * (fcntl(2)) on its file while a transaction is open. The kernel releases the lock when the process
 * ends in any way, so locks are never stale. Unlike a PID file or a socket, this also works between
 * containers on one machine that share the volume. SQLite also prevents one process from opening
 * the folder twice, which fcntl alone wouldn't. Nothing is ever written to the file.
 *
 * Returns null if the file is already locked. Throws if it can't be created.
 */
function lockFile(path: string): (() => void) | null {
  const database = new DatabaseSync(path, { timeout: 0 });
  try {
    database.exec('BEGIN EXCLUSIVE');
  } catch (error) {
    database.close();
    if (error instanceof Error && 'errcode' in error && error.errcode === sqliteBusy) return null;
    throw error;
  }
  return () => database.close();
}
