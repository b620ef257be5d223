/** Finds, reads and writes the fixtures. */
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { assert } from '@windlass/base';

export const fixturesFolder = join(import.meta.dirname, '../fixtures');

/** What the script gives each part that it writes. */
export type Job = {
  /** The installed old version. */
  readonly checkout: string;
  /** An empty folder for servers and logs. */
  readonly work: string;
  /** The commit's folder of fixtures. */
  readonly output: string;
};

/** The commits that have written this file, and their folders. */
export function listFixtures(file: string): { readonly commit: string; readonly folder: string }[] {
  const commits = globSync(`*/${file}`, { cwd: fixturesFolder }).map((path) => dirname(path));
  assert(commits.length > 0, `a fixture has ${file}`);
  return commits.map((commit) => ({ commit, folder: join(fixturesFolder, commit) }));
}

// oxlint-disable-next-line typescript/no-explicit-any -- old versions have no types here
export type Json = any;

export function readJson(folder: string, file: string): Json {
  return JSON.parse(readFileSync(join(folder, file), 'utf8'));
}

export function writeJson(folder: string, file: string, value: unknown): void {
  writeFileSync(join(folder, file), `${JSON.stringify(value, null, 2)}\n`);
}

/** The value as it would be after `writeJson` and `readJson`. */
export function toJson(value: unknown): Json {
  return JSON.parse(JSON.stringify(value));
}
