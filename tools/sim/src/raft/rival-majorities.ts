/**
 * Finds a partition that would do harm if a change of voters needed only one of its two majorities.
 * One side has the leader and a majority of the new voters, the other side a majority of the old
 * ones.
 */
import type { Random } from '@windlass/base';
import type { NodeId } from '@windlass/raft';

/** Returns the leader's side, with all new voters. Null if no split gives both sides a majority. */
export function findNewMajoritySide(
  before: readonly NodeId[],
  after: readonly NodeId[],
  leader: NodeId,
  random: Random,
): readonly NodeId[] | null {
  if (!after.includes(leader)) return null;
  const others = after.filter((id) => id !== leader);
  const newcomers = others.filter((id) => !before.includes(id));
  const kept = shuffle(
    others.filter((id) => before.includes(id)),
    random,
  );
  const needed = Math.max(getMajoritySize(after), 1 + newcomers.length);
  const side = [leader, ...newcomers, ...kept].slice(0, needed);
  const rest = before.filter((id) => !side.includes(id));
  return rest.length >= getMajoritySize(before) ? side : null;
}

export function getMajoritySize(ids: readonly NodeId[]): number {
  return Math.floor(ids.length / 2) + 1;
}

export function shuffle<Item>(items: readonly Item[], random: Random): readonly Item[] {
  const drawn = items.map((item) => ({ item, rank: random.next() }));
  return drawn.toSorted((left, right) => left.rank - right.rank).map(({ item }) => item);
}
