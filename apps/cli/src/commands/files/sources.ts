/**
 * Names the files of `apply`, so that the API recognizes them the next time, and lists what they no
 * longer have. A pipe has no name.
 */
import { realpath } from 'node:fs/promises';
import { basename, dirname, join, relative, sep } from 'node:path';
import type { Session } from '../../session.ts';
import type { Document } from '../../text/documents.ts';
import { type FileOptions, isPipe, listFiles } from './files.ts';
import { findRepositoryName, findWorkTree } from './git.ts';

type Sources = {
  /** The files that the command has read. A folder stands for them if it has read all its files. */
  readonly covered: string[];
  readonly findSource: (document: Document) => string | null;
};

export async function nameSources(
  { io }: Session,
  documents: readonly Document[],
  { file: paths, set }: FileOptions,
): Promise<Sources> {
  const files = (await Promise.all(paths.map(listFiles))).flat().filter((file) => !isPipe(file));
  const keysByFile = new Map(documents.map(({ file, nameKeys = [] }) => [file, nameKeys]));
  // With other values in its names, the same file describes other deployments.
  const findVariant = (file: string) =>
    [...new Set(keysByFile.get(file))]
      .toSorted()
      .map((key) => `${key}=${set?.get(key) ?? ''}:`)
      .join('');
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
  const covered = new Set<string>();
  for (const [folder, group] of Map.groupBy(files, (file) => dirname(file))) {
    const folderName = nameFolder(await realpath(folder)).replaceAll(sep, '/');
    const read = group.map((file) => basename(file));
    const present = await listFiles(folder);
    // Only then does it show that a file was deleted or renamed.
    const isWhole = present.length > 0 && present.every((file) => read.includes(basename(file)));
    for (const file of group) {
      const variant = findVariant(file);
      names.set(file, variant + folderName + basename(file));
      const path = isWhole ? folderName : folderName + basename(file);
      // Its names may have had no placeholders the last time.
      covered.add(variant + path).add(path);
    }
  }
  return { covered: [...covered], findSource: ({ file = '-' }) => names.get(file) ?? null };
}
