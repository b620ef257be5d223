/**
 * A lock between processes, such as supervisors of one stack, or builds of one program. The file
 * names its holder, so that it can be taken over from a dead one.
 */
import { linkSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { isAlive, type ProcessIdentity, readIdentity } from './process-identity.ts';
import { errorCode } from './system-error.ts';

/** Attempts to take over from a dead holder, while other processes compete for the lock. */
const attemptsMax = 10;

/**
 * Takes the lock for `own` and returns null, or returns the live holder that has it.
 *
 * link(2) creates the lock. It fails if the name exists, and never shows an incomplete file.
 * rename(2) moves the lock of a dead holder away. If several processes try this, only one succeeds.
 */
export function takeLock(path: string, own: ProcessIdentity): ProcessIdentity | null {
  const mine = `${path}.${own.pid}`;
  const aside = `${path}.${own.pid}.dead`;
  writeFileSync(mine, JSON.stringify(own), { mode: 0o600 });
  try {
    for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
      if (link(mine, path)) return null;
      const holder = readIdentity(path);
      if (holder === null) continue;
      if (isAlive(holder)) return holder;
      moveAside(path, aside, holder);
    }
    throw new Error(`${path}: other processes keep taking this lock`);
  } finally {
    rmSync(mine, { force: true });
    rmSync(aside, { force: true });
  }
}

/** Releases the lock, if this process still holds it. */
export function releaseLock(path: string, own: ProcessIdentity): void {
  if (sameIdentity(readIdentity(path), own)) rmSync(path, { force: true });
}

function moveAside(path: string, aside: string, dead: ProcessIdentity): void {
  try {
    renameSync(path, aside);
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return;
    throw error;
  }
  // Another process may have taken the lock after the check. Then it gets the lock back.
  if (!sameIdentity(readIdentity(aside), dead)) link(aside, path);
}

function link(existing: string, path: string): boolean {
  try {
    linkSync(existing, path);
    return true;
  } catch (error) {
    if (errorCode(error) === 'EEXIST') return false;
    throw error;
  }
}

function sameIdentity(a: ProcessIdentity | null, b: ProcessIdentity): boolean {
  return a !== null && a.pid === b.pid && a.startTime === b.startTime;
}
