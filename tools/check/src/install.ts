/**
 * Checks that package-lock.json matches the package.json files. That the installed packages match
 * the lock file is the job of tools/stack/bootstrap, which runs first.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { type Finding, sortFindings } from './finding.ts';
import { isRecord, type Json, parseJson } from './json.ts';

export function checkLockFile(root: string): readonly Finding[] {
  const readManifest = (folder: string) => {
    const file = join(root, folder, 'package.json');
    return existsSync(file) ? parseJson(readFileSync(file, 'utf8')) : null;
  };
  return sortFindings(lockFindings(lockedPackages(join(root, 'package-lock.json')), readManifest));
}

/** Package folders, with their entries in the lock file. */
type LockedPackages = ReadonlyMap<string, { readonly [name: string]: Json }>;

/** `npm ci` rejects a lock file that doesn't match the package.json files of the projects. */
export function lockFindings(
  locked: LockedPackages,
  readManifest: (folder: string) => Json,
): readonly Finding[] {
  const projects = [...locked].filter(([folder]) => !folder.includes('node_modules/'));
  return projects.flatMap(([folder, entry]) => {
    const manifest = readManifest(folder);
    const same =
      isRecord(manifest) &&
      (['dependencies', 'devDependencies'] as const).every((kind) =>
        isDeepStrictEqual(manifest[kind] ?? {}, entry[kind] ?? {}),
      );
    if (same) return [];
    const path = folder === '' ? 'package.json' : `${folder}/package.json`;
    return [{ path, line: null, message: "doesn't match package-lock.json: run npm install" }];
  });
}

function lockedPackages(file: string): LockedPackages {
  const lock = parseJson(readFileSync(file, 'utf8'));
  const packages = isRecord(lock) && isRecord(lock['packages']) ? lock['packages'] : {};
  return new Map(
    Object.entries(packages).flatMap(([path, entry]) => (isRecord(entry) ? [[path, entry]] : [])),
  );
}
