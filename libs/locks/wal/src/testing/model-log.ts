/** The expected content of a log, and its comparison with an opened one. */
import type { Entry, HardState, SnapshotDescription } from '@windlass/raft';
import { expect } from 'vitest';
import type { OpenedWal, WalBatch } from '../types.ts';
import { generateState, readText } from './sample-data.ts';

export type ModelLog = {
  readonly hardState: HardState;
  /** Index before the first entry. */
  readonly baseIndex: number;
  readonly entries: readonly Entry[];
  readonly snapshot: SnapshotDescription | null;
};

export const emptyModel: ModelLog = {
  hardState: { term: 0, votedFor: 0, commit: 0 },
  baseIndex: 0,
  entries: [],
  snapshot: null,
};

export function getLastIndex(model: ModelLog): number {
  return model.entries.at(-1)?.index ?? model.baseIndex;
}

export function appended(model: ModelLog, batch: WalBatch): ModelLog {
  const [first] = batch.entries;
  const kept =
    first === undefined
      ? model.entries
      : model.entries.filter((entry) => entry.index < first.index);
  return {
    ...model,
    hardState: batch.hardState ?? model.hardState,
    entries: [...kept, ...batch.entries],
  };
}

export function installed(
  model: ModelLog,
  snapshot: SnapshotDescription,
  batch: WalBatch,
): ModelLog {
  const fresh = { ...model, baseIndex: snapshot.index, entries: [], snapshot };
  return appended(fresh, batch);
}

/** Describes the difference between an opened log and the model, or returns null. */
export function difference(opened: OpenedWal, model: ModelLog): string | null {
  const { hardState, snapshot, entries } = opened.start;
  const index = snapshot?.index ?? 0;
  const expected = model.entries.filter((entry) => entry.index > index);
  const last = Math.max(getLastIndex(model), index);
  const commit = Math.min(Math.max(model.hardState.commit, index), last);
  if (index < model.baseIndex) return `snapshot ${index} is below ${model.baseIndex}`;
  const isSame =
    hardState.votedFor === model.hardState.votedFor &&
    hardState.term === model.hardState.term &&
    hardState.commit === commit;
  if (!isSame) return `hard state ${JSON.stringify(hardState)}`;
  if (entries.length !== expected.length) {
    return `${entries.length} entries after ${index} instead of ${expected.length}`;
  }
  const wrong = entries.findIndex((entry, position) => !isSameEntry(entry, expected[position]));
  return wrong === -1 ? null : `entry ${entries[wrong]?.index} is another one`;
}

/** The opened log must match one of the models, with a complete snapshot. Returns the model. */
export async function expectOneOf(
  opened: OpenedWal,
  models: readonly ModelLog[],
  context: string,
): Promise<ModelLog> {
  const differences = models.map((model) => difference(opened, model));
  const position = differences.indexOf(null);
  if (position === -1) expect.unreachable(`${context}: ${differences.join(' / ')}`);
  const { snapshot } = opened.start;
  const stored = opened.wal.openSnapshot();
  if (stored?.description.index !== snapshot?.index) {
    expect.unreachable(`${context}: another snapshot is given than the start's`);
  }
  if (snapshot !== null && stored !== null) {
    const text = await readText(stored.chunks);
    if (text !== (await readText(generateState(snapshot)))) {
      expect.unreachable(`${context}: the snapshot's state is wrong`);
    }
  }
  return models[position] ?? emptyModel;
}

function isSameEntry(entry: Entry, other: Entry | undefined): boolean {
  return (
    other !== undefined &&
    entry.index === other.index &&
    entry.term === other.term &&
    entry.kind === other.kind &&
    Buffer.compare(entry.data, other.data) === 0
  );
}
