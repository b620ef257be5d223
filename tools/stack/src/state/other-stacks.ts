/**
 * This user's other stacks, in this checkout or another one. From its first start on, each stack
 * has a file in the cache that names its folder. Without it, a port could look free while its
 * server is being restarted.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { cacheDir, liveHolder } from '@windlass/testkit';
import { type StackFolder, stackFolder } from './folder.ts';
import { readLockCluster } from './lock-cluster.ts';
import { readKnownState } from './state-file.ts';

/**
 * Registers this stack, and returns the ports of the others: those of running stacks, and those of
 * lock managers with data, which need the same ports again. If this stack used such a port, the
 * other one could not start.
 */
export function readOtherStacksPorts(
  { path }: StackFolder,
  list: string = join(cacheDir(), 'stacks'),
): ReadonlySet<number> {
  mkdirSync(list, { recursive: true });
  writeFileSync(join(list, createHash('sha256').update(path).digest('hex').slice(0, 16)), path);
  const ports = new Set<number>();
  for (const name of readdirSync(list)) {
    const file = join(list, name);
    const other = readFileSync(file, 'utf8');
    if (!existsSync(other)) rmSync(file, { force: true });
    else if (other !== path) for (const port of readStackPorts(other)) ports.add(port);
  }
  return ports;
}

function readStackPorts(path: string): readonly number[] {
  const folder = stackFolder(basename(path), dirname(dirname(path)));
  const ports = Object.values(readLockCluster(folder) ?? {});
  if (liveHolder(folder.lockFile) === null) return ports;
  return [...ports, ...Object.values(readKnownState(folder.stateFile)?.plan.ports ?? {})];
}
