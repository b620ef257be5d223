/** Reads the progress of an accepted file, and waits for its end. Read next: present.ts. */
import type { DatabaseWithOperations } from '@windlass/database-store';
import { type FileEntry, judgeDocument } from '@windlass/deployment-model';
import {
  type FileProgress,
  type FileRecord,
  readFileFacts,
  readFileProgress,
} from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import { isInScope, type Scope } from '@windlass/team-model';
import { getCurrentScope, toScope } from '../common/http/caller.ts';
import type { Command } from '../common/use-cases/command.ts';
import { accessLost } from '../common/use-cases/errors.ts';
import { nullIfUnavailable } from '../common/use-cases/wait-slots.ts';
import type { FileDeps } from './dependencies.ts';

export type Progress = FileProgress<DatabaseWithOperations>;

/** While one document holds a wait up, the others are still read this often, because one may fail. */
const fullReadMsMax = 1_000;

/** It ignores scopes: see `isVisible`. */
export function readProgress(deps: FileDeps, file: FileRecord): Promise<Progress> {
  return readFileProgress(toSources(deps), file);
}

function toSources({ files, databases: { databases } }: FileDeps) {
  return { files, databases };
}

/** A file is only shown to those who may read all its documents. */
export function isVisible(scope: Scope, { file, facts }: Progress): boolean {
  return file.documents.every(({ index }) => {
    const resource = facts.deployments.get(index)?.record ?? facts.databases.get(index)?.database;
    return resource !== undefined && isInScope(scope, resource);
  });
}

/** With `wait`, it first waits until the file has succeeded or failed. @throws `not-found` */
export async function readFile(deps: FileDeps, command: Command, id: string): Promise<Progress> {
  const { files } = deps;
  const { caller } = command;
  using slot = deps.deployments.waits.reserve(command);
  const file = (await files.findFile(id)) ?? (await files.findFileByKey(caller.userId, id));
  const first = file === null ? null : await readProgress(deps, file);
  if (first === null || !isVisible(toScope(caller), first))
    throw new WindlassError('not-found', `There is no file ${id}.`);
  if (slot === null || first.state !== 'progressing') return first;

  let progress = first;
  let awaited = findAwaited(first);
  let readAtMs = performance.now();
  const readAgain = async () => {
    const isFresh = performance.now() - readAtMs < fullReadMsMax;
    if (isFresh && awaited && (await isUnfinished(deps, progress.file, awaited))) return;
    // During the read, it is unknown which document is next.
    awaited = undefined;
    progress = await readProgress(deps, progress.file);
    awaited = findAwaited(progress);
    readAtMs = performance.now();
  };
  const names = new Set(first.file.documents.map(({ name }) => name));
  const isAwaited = (name: string) => (awaited ? name === awaited.name : names.has(name));
  const result = await slot.wait(isAwaited, async () => {
    await nullIfUnavailable(readAgain());
    if (!isVisible(getCurrentScope(caller), progress)) throw accessLost();
    return progress.state !== 'progressing';
  });
  return result === 'done' ? progress : readProgress(deps, progress.file);
}

/** The rollouts cause many events, but the file can't succeed before this document does. */
function findAwaited({ file, verdicts }: Progress): FileEntry | undefined {
  return file.documents.findLast(({ index }) => verdicts.get(index)?.state !== 'done');
}

async function isUnfinished(deps: FileDeps, file: FileRecord, entry: FileEntry): Promise<boolean> {
  const { state } = judgeDocument(file, entry, await readFileFacts(toSources(deps), file, [entry]));
  return state !== 'done' && state !== 'failed';
}
