/**
 * Stores the ID of a node that isn't a member yet. If the node crashes while its cluster is being
 * created, it must restart with the ID that its peers know. With an empty disk, it gets a new ID.
 */
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fsyncPath, replaceFile, unlessMissing } from '../base/files.ts';

const fileName = 'candidate-id';

export async function loadCandidateId(folder: string, newId: () => number): Promise<number> {
  const path = join(folder, fileName);
  const text = await unlessMissing(readFile(path, 'utf8'));
  const id = text === null ? newId() : Number(text.trim());
  if (text === null) await replaceFile(folder, fileName, `${id}\n`);
  else if (!Number.isSafeInteger(id) || id < 1) throw new Error(`${path} doesn't contain an ID`);
  return id;
}

/**
 * Call this when the log contains the node's identity. If the file still existed after the log was
 * lost, the member would come back with its old ID, and could vote a second time.
 */
export async function deleteCandidateId(folder: string): Promise<void> {
  await rm(join(folder, fileName), { force: true });
  await fsyncPath(folder);
}
