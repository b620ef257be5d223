/**
 * Replaces this node's state in the global group. The node keeps running, because it also serves
 * REGIONAL locks. So a command prepares a new folder, which the node loads at its next start.
 */
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Result } from '@windlass/base';
import { fsyncPath, removeUnfinished } from '../base/files.ts';

export function regionsFolder(dataFolder: string): string {
  return join(dataFolder, 'regions');
}

const nextName = 'regions.next';

/** Prefix of folders that aren't complete yet. */
const unfinishedPrefix = `${nextName}-`;

function nextFolder(dataFolder: string): string {
  return join(dataFolder, nextName);
}

/**
 * Prepares the folder for the next start.
 *
 * @param fill writes the new group's log, or leaves the folder empty. If it fails, nothing changes.
 */
export async function prepareNext<Value>(
  dataFolder: string,
  fill: (folder: string) => Promise<Result<Value, string>>,
): Promise<Result<Value, string>> {
  await mkdir(dataFolder, { recursive: true });
  const folder = await mkdtemp(join(dataFolder, unfinishedPrefix));
  try {
    const filled = await fill(folder);
    if (!filled.ok) return filled;
    await rm(nextFolder(dataFolder), { recursive: true, force: true });
    await rename(folder, nextFolder(dataFolder));
    await fsyncPath(dataFolder);
    return filled;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/**
 * Call this at each start, before the log is opened. Returns true if there was a new folder.
 *
 * @param leaving called before the old folder is deleted
 */
export async function useNext(
  dataFolder: string,
  leaving: () => Promise<void> = () => Promise.resolve(),
): Promise<boolean> {
  await removeUnfinished(dataFolder, unfinishedPrefix);
  if (!existsSync(nextFolder(dataFolder))) return false;
  await leaving();
  await rm(regionsFolder(dataFolder), { recursive: true, force: true });
  await rename(nextFolder(dataFolder), regionsFolder(dataFolder));
  await fsyncPath(dataFolder);
  return true;
}
