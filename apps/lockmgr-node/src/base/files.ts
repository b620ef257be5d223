/** Changes to the data folder that must survive a crash, and the cleanup after one. */
import { open, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';

/** Flushes a file's content, or a folder's entries, to disk. */
export async function fsyncPath(path: string): Promise<void> {
  const opened = await open(path, 'r');
  try {
    await opened.sync();
  } finally {
    await opened.close();
  }
}

/** Writes a small file atomically: after a crash, it has either the old or the new content. */
export async function replaceFile(folder: string, name: string, content: string): Promise<void> {
  const unfinished = join(folder, `${name}.new`);
  const file = await open(unfinished, 'w');
  try {
    await file.writeFile(content);
    await file.sync();
  } finally {
    await file.close();
  }
  await rename(unfinished, join(folder, name));
  await fsyncPath(folder);
}

/**
 * Deletes the leftovers of killed commands: all entries whose name starts with the prefix. A
 * command that is still running will fail, but may add files during the deletion.
 */
export async function removeUnfinished(folder: string, prefix: string): Promise<void> {
  for (const name of await readdir(folder)) {
    if (!name.startsWith(prefix)) continue;
    await rm(join(folder, name), { recursive: true, force: true, maxRetries: 5 });
  }
}
