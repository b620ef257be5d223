/** Chooses the snapshot to start from: the newest undamaged one that the log continues. */
import { assert } from '@windlass/base';
import { createDamageError, type WalDamage, WalDamagedError, WalDamageKind } from './damage.ts';
import { parseSnapshotName, receivedSuffix, snapshotName } from './names.ts';
import type { Replay } from './replay.ts';
import { readSnapshotFrames, readSnapshotHeader } from './snapshot-file.ts';
import type { StoredSnapshot, StoreSettings } from './snapshot-store.ts';

type Settings = Omit<StoreSettings, 'latch'>;

export type ChosenSnapshot = {
  readonly snapshot: StoredSnapshot | null;
  /** The previous snapshot. Only its header was read. */
  readonly older: StoredSnapshot | null;
  /** Newer snapshots that were damaged, and have been removed. */
  readonly warnings: readonly WalDamage[];
};

/** Throws WalDamagedError if there is no suitable snapshot. */
export async function chooseSnapshot(
  settings: Settings,
  names: readonly string[],
  replay: Replay,
): Promise<ChosenSnapshot> {
  const saved = await settleReceived(settings, names, replay);
  const warnings: WalDamage[] = [];
  const newestFirst = saved.toReversed();
  for (const [position, name] of newestFirst.entries()) {
    if ((parseSnapshotName(name)?.index ?? 0) < replay.base.index) break;
    try {
      const snapshot = await verify(settings, name, replay);
      await removeAll(settings, newestFirst.slice(0, position));
      const older = newestFirst[position + 1];
      await removeAll(settings, newestFirst.slice(position + 2));
      return {
        snapshot,
        older: older === undefined ? null : await readHeaderOnly(settings, older),
        warnings,
      };
    } catch (error) {
      if (!(error instanceof WalDamagedError)) throw error;
      // Only a damaged snapshot can be replaced by an older one.
      if (error.damage.kind !== WalDamageKind.DamagedSnapshot) throw error;
      warnings.push(error.damage);
    }
  }
  if (replay.base.index > 0) throw createNoSnapshotError(warnings, replay);
  await removeAll(settings, newestFirst);
  return { snapshot: null, older: null, warnings };
}

function createNoSnapshotError(warnings: readonly WalDamage[], replay: Replay): WalDamagedError {
  const [newest] = warnings;
  if (newest !== undefined) return new WalDamagedError(newest);
  const { index, term } = replay.base;
  const message = `is missing: the log begins after index ${index}`;
  return createDamageError(WalDamageKind.MissingSnapshot, snapshotName(index, term), 0, message);
}

/** Renames the received snapshot if it was installed, or removes it. Returns all names, sorted. */
async function settleReceived(
  settings: Settings,
  names: readonly string[],
  replay: Replay,
): Promise<readonly string[]> {
  const { files, folder } = settings;
  const saved = names.filter((name) => parseSnapshotName(name) !== null);
  for (const name of names.filter((each) => each.endsWith(receivedSuffix))) {
    const finalName = name.slice(0, -receivedSuffix.length);
    const { installed } = replay;
    const isInstalled =
      installed !== null && finalName === snapshotName(installed.index, installed.term);
    // If both names exist, the leader has sent the snapshot again, and this file may be incomplete.
    if (!isInstalled || saved.includes(finalName)) {
      await files.remove(`${folder}/${name}`);
    } else {
      await files.rename(`${folder}/${name}`, `${folder}/${finalName}`);
      await files.syncFolder(folder);
      saved.push(finalName);
    }
  }
  return saved.sort();
}

/** Reads the whole snapshot, and compares it with the log. */
async function verify(settings: Settings, name: string, replay: Replay): Promise<StoredSnapshot> {
  const { files, folder, logId } = settings;
  await using file = await files.open(`${folder}/${name}`, 'read');
  const { description, framesAt, checksum } = await readSnapshotHeader(file, logId, name);
  const { index, term } = description;
  if (snapshotName(index, term) !== name) {
    const message = `has the header of another snapshot, with index ${index} and term ${term}`;
    throw createDamageError(WalDamageKind.Inconsistent, name, 0, message);
  }
  let stateBytes = 0;
  for await (const piece of readSnapshotFrames(file, name, framesAt, checksum)) {
    stateBytes += piece.length;
  }
  const logTerm = replay.termAt(index);
  if (logTerm !== null && logTerm !== term) {
    const message = `has term ${term} at index ${index}, but the log has term ${logTerm} there`;
    throw createDamageError(WalDamageKind.Inconsistent, name, 0, message);
  }
  return { name, description, stateBytes };
}

/** Reads only the header. The rest is read if a later start needs this snapshot. */
async function readHeaderOnly(settings: Settings, name: string): Promise<StoredSnapshot | null> {
  assert(parseSnapshotName(name) !== null, 'the file name is that of a snapshot');
  const { files, folder, logId } = settings;
  await using file = await files.open(`${folder}/${name}`, 'read');
  try {
    const { description } = await readSnapshotHeader(file, logId, name);
    return { name, description, stateBytes: 0 };
  } catch (error) {
    if (!(error instanceof WalDamagedError)) throw error;
    // It can't replace a damaged snapshot.
    await files.remove(`${folder}/${name}`);
    return null;
  }
}

async function removeAll(settings: Settings, names: readonly string[]): Promise<void> {
  for (const name of names) await settings.files.remove(`${settings.folder}/${name}`);
}
