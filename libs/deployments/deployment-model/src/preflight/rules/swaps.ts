/** Whether the pods keep their data: the same volume claims, and the same databases. */
import { indexItems } from '../../pod/fields.ts';
import type { Advice, Comparison, Finding } from '../comparison.ts';
import type { Link } from '../usage/links.ts';
import type { StoreLink, StoreState } from '../usage/stores.ts';
import type { Usage } from '../usage/usage.ts';

type Kind = 'claim' | 'database';

type Swap = {
  /** The claim or the database. Null: other storage. */
  readonly from: string | null;
  readonly to: string | null;
  /** Null for other storage. */
  readonly fromState: StoreState | null;
  readonly toState: StoreState | null;
  /** The new spec names the other data, so its author knows of the swap. */
  readonly isExplicit: boolean;
};

export function findClaimSwaps(comparison: Comparison): Finding[] {
  return judgeSwaps(comparison, 'claim', listClaimSwaps);
}

export function findDatabaseSwaps(comparison: Comparison): Finding[] {
  return judgeSwaps(comparison, 'database', listDatabaseSwaps);
}

function judgeSwaps(
  comparison: Comparison,
  kind: Kind,
  listSwaps: (from: Usage, to: Usage) => Swap[],
): Finding[] {
  const { before, after, lastHealthy, isRollback } = comparison;
  const swaps = listSwaps(before, after);
  const sinceHealthy = listSwaps(lastHealthy, after);
  if (!isRollback) return judgeChange(kind, swaps, sinceHealthy);

  // Nobody writes the spec of a rollback, so each of its swaps can be a surprise.
  const leavesUsedData = sinceHealthy.length > 0;
  return swaps.map((swap) => ({
    ...toFinding(kind, swap),
    risk: leavesUsedData ? 'data-swap' : undefined,
    advice: adviseOnRollback(kind, swap),
  }));
}

/** Only the user knows which store has the right data. After a rename, it is the earlier one. */
function adviseOnRollback(kind: Kind, { to, toState }: Swap): Advice {
  const canHaveData = toState === 'present' || toState === 'unbound';
  if (!canHaveData) return { text: 'To keep the current data, deploy the earlier image instead.' };
  return {
    text: `If the earlier ${kind} has the data that you need, roll back anyway. Otherwise, deploy the earlier image instead.`,
    returnsTo: describe(kind, to),
  };
}

/**
 * Whoever renames a store throughout a file may expect its data to follow. After a failed rollout,
 * the store in use can still be that of the last healthy pods.
 */
function judgeChange(kind: Kind, swaps: readonly Swap[], sinceHealthy: readonly Swap[]): Finding[] {
  const leavingData = [
    ...swaps.filter(({ fromState }) => fromState === 'present'),
    ...sinceHealthy.filter(({ fromState }) => fromState !== null),
  ];
  const emptying = leavingData.filter(({ toState }) => toState === 'new');
  const surprises = swaps.filter(({ isExplicit }) => !isExplicit);
  // Of two findings about the same swap, the later one counts.
  return [
    ...surprises.map((swap) => toFinding(kind, swap)),
    ...emptying.map((swap): Finding => ({ ...toFinding(kind, swap), risk: 'data-swap' })),
  ];
}

function toFinding(kind: Kind, { from, to, toState }: Swap): Finding {
  const problem = toState === 'new' ? 'is new and empty' : 'may lack the current data';
  return {
    code: 'data-swapped',
    field: kind === 'claim' ? 'volumes' : 'env',
    parameters: { from, to },
    message: `This change switches from ${describe(kind, from)} to ${describeSuccessor(kind, from, to)}, which ${problem}.`,
  };
}

/** Without its mount, the application writes to the container's own disk. That is a swap too. */
function listClaimSwaps({ mounts: before }: Usage, { mounts: after }: Usage): Swap[] {
  const afterByPlace = indexItems(after, 'place');
  return before.flatMap((old) => {
    const next = afterByPlace.get(old.place) ?? findMoved(old, before, after);
    const { dataId = null, store = null } = next ?? {};
    if (dataId === old.dataId) return [];
    const isExplicit = store !== null && store !== old.store;
    return { from: old.dataId, to: dataId, isExplicit, ...toStates(old, next) };
  });
}

function listDatabaseSwaps({ variables: before }: Usage, { variables: after }: Usage): Swap[] {
  const afterByPlace = indexItems(after, 'place');
  return before.flatMap((old) => {
    const next = afterByPlace.get(old.place) ?? findMoved(old, before, after);
    if (next === undefined || next.dataId === old.dataId) return [];

    // A plain value may be built from other variables, such as a URL from `$(DB_HOST)`.
    const areBothDatabases = old.store !== null && next.store !== null;
    const isSwap = areBothDatabases || isAbsent(old, after) || isAbsent(next, before);
    if (!isSwap) return [];

    const isNamesake = next.store === old.store;
    return { from: old.store, to: next.store, isExplicit: !isNamesake, ...toStates(old, next) };
  });
}

function toStates(old: StoreLink, next: StoreLink | undefined) {
  return { fromState: old.store ? old.state : null, toState: next?.store ? next.state : null };
}

/** The successor of a link whose place is gone: one to the same data, or else to new data. */
function findMoved(
  old: Link,
  before: readonly Link[],
  after: readonly StoreLink[],
): StoreLink | undefined {
  if (old.store === null) return undefined;
  const moved = after.find(({ dataId }) => dataId === old.dataId);
  return moved ?? after.find((link) => isAbsent(link, before));
}

/** Whether the link leads to a claim or a database, and none of the others leads to that data. */
function isAbsent(link: Link, others: readonly Link[]): boolean {
  return link.store !== null && !others.some(({ dataId }) => dataId === link.dataId);
}

function describe(kind: Kind, name: string | null): string {
  return name === null ? 'other storage' : `the ${kind} ${name}`;
}

function describeSuccessor(kind: Kind, from: string | null, to: string | null): string {
  return from === to ? 'another one with that name' : describe(kind, to);
}
