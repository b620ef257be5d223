/**
 * Creates a new cluster of one node from a backup. It has the sessions, locks and queues of the
 * backup. It gets a new ID, so it ignores nodes of the old cluster. Its tokens and log indexes are
 * higher than any that the old cluster can have used.
 *
 * docs/runbooks/lock-members.md has the full procedure.
 */
import { createReadStream } from 'node:fs';
import { mkdtemp, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fail, getErrorMessage, ok, type Result } from '@windlass/base';
import type { LockMachine } from '@windlass/lock-machine';
import type { SnapshotDescription } from '@windlass/raft';
import { type Identity, openWal, systemFiles } from '@windlass/wal';
import { fsyncPath, removeUnfinished, unlessMissing } from '../base/files.ts';
import { computeFirstIndex, streamSnapshot } from '../bootstrap/initial-state.ts';
import { readBackup } from './read-backup.ts';

/** This entry doesn't count as data. ext4 creates it in every volume. */
const foreignName = 'lost+found';

/** Prefix of a log that is still being written. It is renamed when it is complete. */
const unfinishedPrefix = 'log.restoring';

/** The first term, because the cluster is new. */
const term = 1;

export type RestoreDeps = {
  /** '-' is standard input. */
  readonly file: string;
  readonly dataFolder: string;
  readonly nodeName: string;
  /** The address at which peers will reach this node. */
  readonly address: string;
  readonly regionId: string;
  /** New tokens start after this one. */
  readonly tokenFloor: number;
  /** A random number in [1, 2^53). */
  readonly newId: () => number;
};

export type Restored = {
  readonly clusterId: number;
  readonly nodeId: number;
  readonly index: number;
  readonly sessions: number;
  readonly locks: number;
  readonly waiters: number;
  /** The newest token in the backup, and the one after which new tokens begin. */
  readonly tokenBefore: number;
  readonly tokenAfter: number;
};

/** Fails if the folder or the backup can't be used. In that case, nothing is changed. */
export async function restoreBackup(deps: RestoreDeps): Promise<Result<Restored, string>> {
  const { address, dataFolder, file, newId, nodeName, regionId } = deps;
  const names = (await unlessMissing(readdir(dataFolder))) ?? [];
  const found = names.filter((name) => !name.startsWith(unfinishedPrefix) && name !== foreignName);
  if (found.length > 0) {
    const what = found.toSorted().slice(0, 5).join(', ');
    return fail(
      `the folder ${dataFolder} isn't empty (${what}). A restore needs an empty folder. ` +
        'If the files belong to the old cluster, move them away first.',
    );
  }
  let machine: LockMachine;
  try {
    machine = await readBackup(file === '-' ? process.stdin : createReadStream(file));
  } catch (error) {
    return fail(`${file}: ${getErrorMessage(error)}`);
  }
  const tokenBefore = machine.counts().lastToken;
  if (deps.tokenFloor <= tokenBefore) {
    return fail(
      `new tokens would start after ${deps.tokenFloor}, but the backup already has token ${tokenBefore}. ` +
        'Correct the clock, or set --token-floor above every token that the old cluster has issued.',
    );
  }
  const nodeId = newId();
  const description = prepareState(machine, deps, nodeId);
  const clusterId = newId();
  const attributes = { region: regionId, address };
  const identity = { clusterId, nodeId, name: nodeName, attributes };
  await systemFiles.makeFolder(dataFolder);
  // Another restore may be running in the same folder.
  const unfinished = await mkdtemp(join(dataFolder, `${unfinishedPrefix}-`));
  try {
    await writeLog(unfinished, identity, description, machine);
    // Fails if another restore was faster.
    await rename(unfinished, join(dataFolder, 'log'));
  } catch (error) {
    await rm(unfinished, { recursive: true, force: true });
    throw error;
  }
  await fsyncPath(dataFolder);
  await removeUnfinished(dataFolder, unfinishedPrefix);
  const { locks, sessions, waiters, lastToken: tokenAfter } = machine.counts();
  const { index } = description;
  return ok({ clusterId, nodeId, index, sessions, locks, waiters, tokenBefore, tokenAfter });
}

async function writeLog(
  folder: string,
  identity: Identity,
  snapshot: SnapshotDescription,
  machine: LockMachine,
): Promise<void> {
  const opened = await openWal(folder);
  if (!opened.ok) throw new Error(`${opened.error.file}: ${opened.error.message}`);
  const { wal } = opened.value;
  try {
    await wal.setIdentity(identity);
    await wal.receiveSnapshot(snapshot, streamSnapshot(machine));
    const hardState = { term, votedFor: 0, commit: snapshot.index };
    await wal.installSnapshot({ snapshot, hardState, entries: [] });
  } finally {
    await wal.close();
  }
}

/** Prepares the state of the backup for the new cluster. */
function prepareState(
  machine: LockMachine,
  { address, nodeName, tokenFloor }: RestoreDeps,
  nodeId: number,
): SnapshotDescription {
  // Clients that watched the old cluster are notified of a gap, because their index is lower.
  const index = Math.max(machine.appliedIndex + 1, computeFirstIndex(tokenFloor));
  const renewals = [...machine.sessions()]
    .map(({ sessionId }) => ({ kind: 'session-heard', sessionId }) as const)
    .toSorted((left, right) => left.sessionId - right.sessionId);
  const raised = { kind: 'raise-tokens', floor: tokenFloor } as const;
  machine.apply({ index, term }, [...renewals, raised]);
  const member = { id: nodeId, name: nodeName, address };
  const configuration = { voters: [nodeId], outgoing: [], learners: [], members: [member] };
  return { index, term, configuration };
}
