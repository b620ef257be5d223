/**
 * Names the files of `apply`, so that the API recognizes them the next time, and lists what they no
 * longer have. A pipe has no name.
 */
import { realpath } from 'node:fs/promises';
import { basename, dirname, join, relative, sep } from 'node:path';
import type { Session } from '../session.ts';
import type { Document } from '../text/documents.ts';
import { type FileOptions, isPipe, listFiles } from './files.ts';
import { findRepositoryName, findWorkTree } from './git.ts';

type Sources = {
  /** The files that the command has read, and the folders of which it has read all files. */
  readonly covered: string[];
  readonly findSource: (document: Document) => string | null;
};

export async function nameSources(
  { io }: Session,
  documents: readonly Document[],
  { file: paths, set }: FileOptions,
): Promise<Sources> {
  const files = (await Promise.all(paths.map(listFiles))).flat().filter((file) => !isPipe(file));
  // With other values in its names, the same file describes other deployments.
  const keys = [...new Set(documents.flatMap(({ nameKeys = [] }) => nameKeys))].toSorted();
  const variant = keys.map((key) => `${key}=${set?.get(key) ?? ''}:`).join('');
  const repositories = new Map<string, string>();
  const nameFolder = (folder: string) => {
    const workTree = findWorkTree(folder);
    if (workTree === null) return join(folder, sep);
    // Each checkout has another path, so the repository stands for it.
    const repository = repositories.getOrInsertComputed(workTree, () =>
      findRepositoryName(workTree, io.env),
    );
    return join(repository, relative(workTree, folder), sep);
  };

  const names = new Map<string, string>();
  const folders: string[] = [];
  for (const [folder, group] of Map.groupBy(files, (file) => dirname(file))) {
    const prefix = variant + nameFolder(await realpath(folder)).replaceAll(sep, '/');
    for (const file of group) names.set(file, prefix + basename(file));
    const read = group.map((file) => basename(file));
    const present = await listFiles(folder);
    // Only then does it show that a file was deleted or renamed.
    if (present.length > 0 && present.every((file) => read.includes(basename(file))))
      folders.push(prefix);
  }
  return {
    covered: [...new Set([...names.values(), ...folders])],
    findSource: ({ file = '-' }) => names.get(file) ?? null,
  };
}
