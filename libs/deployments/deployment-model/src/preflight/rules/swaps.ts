/** Whether the pods keep their data: the same volume claims, and the same databases. */
import type { Comparison, Finding } from '../comparison.ts';
import type { Link } from '../usage/links.ts';
import type { Usage } from '../usage/usage.ts';

type Kind = 'claim' | 'database';

type Swap = {
  /** The claim or the database. Null: other storage. */
  readonly from: string | null;
  readonly to: string | null;
  /** The new spec names the other data, so its author knows of the swap. */
  readonly isExplicit: boolean;
};

export function findClaimSwaps(comparison: Comparison): Finding[] {
  return judgeSwaps(comparison, 'claim', listClaimSwaps);
}

export function findDatabaseSwaps(comparison: Comparison): Finding[] {
  return judgeSwaps(comparison, 'database', listDatabaseSwaps);
}

/** Nobody writes the spec of a rollback, so each of its swaps can be a surprise. */
function judgeSwaps(
  { before, after, lastHealthy, isRollback }: Comparison,
  kind: Kind,
  listSwaps: (from: Usage, to: Usage) => Swap[],
): Finding[] {
  const surprises = listSwaps(before, after).filter(({ isExplicit }) => isRollback || !isExplicit);
  const leavesUsedData = isRollback && listSwaps(lastHealthy, after).length > 0;
  return surprises.map(({ from, to }) => ({
    code: 'data-swapped',
    field: kind === 'claim' ? 'volumes' : 'env',
    parameters: { from, to },
    message: `This change switches from ${describe(kind, from)} to ${describeSuccessor(kind, from, to)}, which may lack the current data.`,
    risk: leavesUsedData ? 'data-swap' : undefined,
  }));
}

/** Without its mount, the application writes to the container's own disk. That is a swap too. */
function listClaimSwaps({ mounts: before }: Usage, { mounts: after }: Usage): Swap[] {
  return before.flatMap((old) => {
    const { dataId = null, store = null } = findSuccessor(old, before, after) ?? {};
    if (dataId === old.dataId) return [];
    const isExplicit = store !== null && store !== old.store;
    return { from: old.dataId, to: dataId, isExplicit };
  });
}

function listDatabaseSwaps({ variables: before }: Usage, { variables: after }: Usage): Swap[] {
  return before.flatMap((old) => {
    const next = findSuccessor(old, before, after);
    if (next === undefined || next.dataId === old.dataId) return [];

    // A plain value may be built from other variables, such as a URL from `$(DB_HOST)`.
    const areBothDatabases = old.store !== null && next.store !== null;
    const isSwap = areBothDatabases || isAbsent(old, after) || isAbsent(next, before);
    if (!isSwap) return [];

    const isNamesake = next.store === old.store;
    return { from: old.store, to: next.store, isExplicit: !isNamesake };
  });
}

/** The link in the same place. If the place is gone: one to the same data, or else to new data. */
function findSuccessor(
  old: Link,
  before: readonly Link[],
  after: readonly Link[],
): Link | undefined {
  const inSamePlace = after.find(({ place }) => place === old.place);
  if (inSamePlace !== undefined || old.store === null) return inSamePlace;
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
