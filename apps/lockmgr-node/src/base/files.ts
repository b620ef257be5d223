/** Changes to the data folder that must survive a crash, and the cleanup after one. */
import { open, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';

/** Makes sure that the content of a file, or the names in a folder, survive a power failure. */
export async function fsyncPath(path: string): Promise<void> {
  const opened = await open(path, 'r');
  try {
    await opened.sync();
  } finally {
    await opened.close();
  }
}

/** Writes a small file. After a crash, it has the old content or the new one. */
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
 * Deletes what killed commands have left in a folder: everything whose name starts with the prefix.
 * A command that is still running can't succeed any more, but it may still add files.
 */
export async function removeUnfinished(folder: string, prefix: string): Promise<void> {
  for (const name of await readdir(folder)) {
    if (!name.startsWith(prefix)) continue;
    await rm(join(folder, name), { recursive: true, force: true, maxRetries: 5 });
  }
}
