import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fail, ok } from '@windlass/base';
import { temporaryFolder } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { prepareNext, regionsFolder, useNext } from './next-folder.ts';

async function dataFolder(): Promise<string> {
  const folder = temporaryFolder();
  onTestFinished(folder.remove);
  await mkdir(regionsFolder(folder.path));
  await writeFile(join(regionsFolder(folder.path), 'old'), '');
  return folder.path;
}

it('replaces the folder at the next start', async () => {
  const data = await dataFolder();
  await prepareNext(data, async (folder) => ok(await writeFile(join(folder, 'new'), '')));
  expect(await readdir(regionsFolder(data))).toEqual(['old']);
  expect(await useNext(data)).toBe(true);
  expect(await readdir(regionsFolder(data))).toEqual(['new']);
  expect(await useNext(data)).toBe(false);
});

it('keeps the old state if preparing the new one fails, as with a damaged backup', async () => {
  const data = await dataFolder();
  const damaged = fail('the backup is damaged');
  expect(await prepareNext(data, () => Promise.resolve(damaged))).toEqual(damaged);
  expect(await useNext(data)).toBe(false);
  expect(await readdir(data)).toEqual(['regions']);
  expect(await readdir(regionsFolder(data))).toEqual(['old']);
});

it('deletes the leftovers of a killed command', async () => {
  const data = await dataFolder();
  await mkdir(join(data, 'regions.next-a1b2c3', 'log'), { recursive: true });
  expect(await useNext(data)).toBe(false);
  expect(await readdir(data)).toEqual(['regions']);
});
