/**
 * Names and gRPC ports of the stack's lock managers, from when their cluster was created. Their
 * data contains these addresses, so later starts need the same ones. The file is written before the
 * first start. `make clean` deletes it with the data.
 */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorCode } from '@windlass/testkit';
import { makeCommand } from '../print.ts';
import type { StackFolder } from './folder.ts';

/** Port by component: `lockmgr`, `lockmgr-2`, …; `lockmgr-region`, … are for other regions. */
export type LockCluster = Readonly<Record<string, number>>;

/** Null if none was ever started. */
export function readLockCluster(folder: StackFolder): LockCluster | null {
  const path = clusterFile(folder);
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return null;
    throw error;
  }
  const value: unknown = JSON.parse(text);
  if (isLockCluster(value)) return value;
  throw new Error(
    `${path} contains no valid ports. Run ${makeCommand(folder.stack, 'clean')} to delete it.`,
  );
}

export function writeLockCluster(folder: StackFolder, cluster: LockCluster): void {
  const next = `${clusterFile(folder)}.next`;
  writeFileSync(next, `${JSON.stringify(cluster)}\n`, { mode: 0o600 });
  renameSync(next, clusterFile(folder));
}

function clusterFile(folder: StackFolder): string {
  return join(folder.path, 'lock-cluster.json');
}

function isLockCluster(value: unknown): value is LockCluster {
  return (
    typeof value === 'object' &&
    value !== null &&
    Object.values(value).every((port) => Number.isInteger(port))
  );
}
