/** Which nodes are in which region. The scenario `regions` uses one of these layouts. */
import type { Random } from '@windlass/base';
import type { Configuration, NodeId } from '@windlass/raft';

/** Number of nodes in each region, at most six in total. */
const layouts = [
  [3, 3],
  [3, 2, 1],
  [2, 2, 2],
  [1, 1, 1],
  [3, 1, 1],
  [2, 2, 1],
] as const;

export type RegionLayout = {
  /** Number of nodes at the start. Their ordinals are 1 to this number. */
  readonly count: number;
  /** Name of the node with an ordinal, such as `r0/node-1`. More nodes can be added later. */
  readonly nameAt: (ordinal: number) => string;
  readonly drawRegion: (random: Random) => string;
};

export function drawLayout(random: Random): RegionLayout {
  const sizes: readonly number[] = random.pick(layouts);
  const regions = sizes.flatMap((size, region) => Array.from({ length: size }, () => region));
  return {
    count: regions.length,
    nameAt: (ordinal) => `r${regions[ordinal - 1] ?? ordinal % sizes.length}/node-${ordinal}`,
    drawRegion: (from) => `r${from.integer(0, sizes.length - 1)}`,
  };
}

/** The region in a node's name; '' if all nodes are in one region. */
export function parseRegion(name: string): string {
  return /^(r\d+)\//.exec(name)?.[1] ?? '';
}

/**
 * True if these voters are a majority in a majority of the regions. Doesn't use the engine's own
 * code, which it checks.
 */
export function isQuorum(
  { members, voters }: Pick<Configuration, 'members' | 'voters'>,
  holds: (id: NodeId) => boolean,
): boolean {
  const regionWith = (id: NodeId) =>
    parseRegion(members.find((each) => each.id === id)?.name ?? '');
  const regions = [...Map.groupBy(voters, regionWith).values()];
  const won = regions.filter((ids) => 2 * ids.filter(holds).length > ids.length);
  return 2 * won.length > regions.length;
}
