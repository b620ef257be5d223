import { lstat, readdir, readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { type TemporaryFolder, temporaryFolder } from '@windlass/testkit';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { writeAtomically } from './fetch-backup.ts';

let folder: TemporaryFolder;
beforeEach(() => {
  folder = temporaryFolder();
});
afterEach(() => folder.remove());

it('writes a complete file, even if two backups use the same path', async () => {
  const file = join(folder.path, 'backup');
  await writeAtomically(file, async (append) => {
    await append(Buffer.from('slow, '));
    await writeAtomically(file, (appendOther) => appendOther(Buffer.from('fast')));
    expect(await readFile(file, 'utf8')).toBe('fast');
    await append(Buffer.from('and whole'));
  });
  expect(await readFile(file, 'utf8')).toBe('slow, and whole');
  expect(await readdir(folder.path)).toEqual(['backup']);
});

it('keeps the existing file if a backup fails, and deletes the incomplete one', async () => {
  const file = join(folder.path, 'backup');
  await writeAtomically(file, (append) => append(Buffer.from('before')));
  const broken = writeAtomically(file, async (append) => {
    await append(Buffer.from('half'));
    throw new Error('the leader is gone');
  });
  await expect(broken).rejects.toThrow('the leader is gone');
  expect(await readdir(folder.path)).toEqual(['backup']);
  expect(await readFile(file, 'utf8')).toBe('before');
});

it('writes to a device without replacing it', async () => {
  // A link, so that a mistake can't replace the real device.
  const file = join(folder.path, 'nothing');
  await symlink('/dev/null', file);
  expect(await writeAtomically(file, (append) => append(Buffer.from('all')).then(() => 3))).toBe(3);
  expect((await lstat(file)).isSymbolicLink()).toBe(true);
  expect(await readdir(folder.path)).toEqual(['nothing']);
});
