/** Calculates how many leases each worker should have. */

export type Member = {
  readonly workerId: string;
  /** Number of its leases, including those that are being handed over to it. */
  readonly held: number;
};

/**
 * The shares if some workers can't read. The other workers take over their leases, up to the
 * maximum. The rest stays where it is. If no worker can read, nothing moves.
 */
export function computeQuotas(
  members: readonly (Member & { readonly isAble: boolean })[],
  leaseCount: number,
  leasesPerWorkerMax: number,
): ReadonlyMap<string, number> {
  const shares = splitEvenly(members, leaseCount);
  const able = members.filter(({ isAble }) => isAble);
  if (able.length === 0 || able.length === members.length) return shares;
  const shareOfAble = able.reduce((sum, { workerId }) => sum + (shares.get(workerId) ?? 0), 0);
  const room = Math.max(shareOfAble, able.length * leasesPerWorkerMax);
  const assignable = Math.min(leaseCount, room);
  const others = members.filter(({ isAble }) => !isAble);
  return new Map([
    ...splitEvenly(able, assignable),
    ...splitEvenly(others, leaseCount - assignable),
  ]);
}

/**
 * Equal shares: each worker gets the same number, and some get one more. These are first the workers that
 * already have more, so that fewer leases move, then the others, both in the given order. They aren't sorted
 * by their number of leases: this order changes while leases move, so views of different age would disagree.
 */
function splitEvenly(members: readonly Member[], leaseCount: number): ReadonlyMap<string, number> {
  if (members.length === 0) return new Map();
  const level = Math.floor(leaseCount / members.length);
  const first = [
    ...members.filter(({ held }) => held > level),
    ...members.filter(({ held }) => held <= level),
  ];
  const more = leaseCount - level * members.length;
  return new Map(first.map(({ workerId }, at) => [workerId, at < more ? level + 1 : level]));
}
