/** Unguessable IDs for nodes, clusters and sessions. */
import { randomBytes } from 'node:crypto';
import { LockScope } from '@windlass/lock-wire';

/** A random number in [1, 2^53). */
export function randomId(): number {
  const bytes = randomBytes(8);
  const high = bytes.readUInt32LE(0) % 2 ** 21;
  return high * 2 ** 32 + bytes.readUInt32LE(4) || 1;
}

/** Even for REGIONAL sessions and odd for GLOBAL ones, to detect calls with the wrong scope. */
export function newSessionId(scope: LockScope): number {
  const id = randomId();
  return id - (id % 2) + (scope === LockScope.Global ? 1 : 0) || 2;
}

export function getSessionScope(sessionId: number): LockScope {
  return sessionId % 2 === 0 ? LockScope.Regional : LockScope.Global;
}
