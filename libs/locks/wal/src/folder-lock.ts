/**
 * Allows only one process per folder. Node.js has no flock, but SQLite holds a kernel lock
 * (fcntl(2)) on its file while a transaction is open. The kernel releases the lock when the process
 * ends in any way, so locks are never stale. Unlike a PID file or a socket, this also works between
 * containers on one machine that share the volume. SQLite also prevents one process from opening
 * the folder twice, which fcntl alone wouldn't. Nothing is ever written to the file.
 */
import { DatabaseSync } from 'node:sqlite';

/** SQLITE_BUSY, from SQLite's list of result codes. */
const busy = 5;

/** Locks the file. Returns null if it is already locked. Throws if the file can't be created. */
export function lockFile(path: string): (() => void) | null {
  const database = new DatabaseSync(path, { timeout: 0 });
  try {
    database.exec('BEGIN EXCLUSIVE');
  } catch (error) {
    database.close();
    if (error instanceof Error && 'errcode' in error && error.errcode === busy) return null;
    throw error;
  }
  return () => database.close();
}
