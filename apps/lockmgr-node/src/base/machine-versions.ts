/**
 * The lock machine versions that this binary supports, and the errors for nodes that are too old. A
 * cluster's version never decreases, so such a node must be upgraded.
 */
import { WindlassError } from '@windlass/errors';
import { versionTable } from '@windlass/lock-machine';

/** The newest supported version. */
export const machineVersionMax = Math.max(...versionTable.keys());

/** The error for a rejected node, and for its operator: FAILED_PRECONDITION. */
export function versionTooOldError(name: string, known: number, running: number): WindlassError {
  const message = `Node ${name} only supports versions of the lock machine up to ${known}, but this cluster runs version ${running}. Upgrade that node.`;
  return new WindlassError('conflict', message);
}

/** A rejected node exits with this error. */
export class VersionRejectedError extends Error {
  override readonly name = 'VersionRejectedError';

  constructor(address: string, cause: Error) {
    super(`The leader at ${address} rejected this node. ${cause.message}`, { cause });
  }
}
