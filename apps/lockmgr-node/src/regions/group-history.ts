/**
 * The global groups that a node has belonged to. This history survives a forced recovery, and
 * other-groups.ts uses it to detect a split brain.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { replaceFile, unlessMissing } from '../base/files.ts';
import { parsePeers } from '../base/settings.ts';

export type GroupHistory = {
  /** IDs of this node's groups, oldest first. The last is its current group, or 0 for none. */
  readonly groups: readonly number[];
  /** All regions that were ever in REGION_PEERS, as id=host:port with their latest addresses. */
  readonly peers: readonly string[];
  /** Regions in a conflicting group, which may grant the same locks. */
  readonly rivals: readonly string[];
};

const fileName = 'regions-history.json';

/** @param peers REGION_PEERS */
export async function readHistory(folder: string, peers: readonly string[]): Promise<GroupHistory> {
  const known = await read(join(folder, fileName));
  const regions = new Map(
    parsePeers([...known.peers, ...peers]).map(({ address, name }) => [name, address]),
  );
  return { ...known, peers: [...regions].map(([name, address]) => `${name}=${address}`) };
}

export async function writeHistory(folder: string, history: GroupHistory): Promise<void> {
  await replaceFile(folder, fileName, `${JSON.stringify(history)}\n`);
}

/** @param group 0 if the node has left its group */
export function withGroup(history: GroupHistory, group: number): GroupHistory {
  if (history.groups.at(-1) === group) return history;
  const groups = [...history.groups.filter((id) => id !== 0 && id !== group), group];
  return { ...history, groups };
}

async function read(path: string): Promise<GroupHistory> {
  try {
    const text = await unlessMissing(readFile(path, 'utf8'));
    return text === null ? { groups: [], peers: [], rivals: [] } : JSON.parse(text);
  } catch (error) {
    throw new Error(`${path} can't be read`, { cause: error });
  }
}
