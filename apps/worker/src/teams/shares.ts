/** Remembers the pools, so that a message gets its turn without a query (ADR 0091). */
import { getShare } from '@windlass/team-model';
import type { PreviewPool, TeamNamespace } from '@windlass/team-store';

export type Shares = {
  /** Before the first update, each namespace is a share of its own. */
  readonly get: (namespace: string) => string;
  readonly hasPools: () => boolean;
  readonly update: (all: readonly TeamNamespace[]) => void;
};

export function createShares(): Shares {
  let pools = new Map<string, PreviewPool | null>();
  return {
    get: (namespace) => getShare(namespace, pools.get(namespace) ?? null),
    hasPools: () => [...pools.values()].some((pool) => pool !== null),
    update: (all) => {
      pools = new Map(all.map(({ namespace, pool }) => [namespace, pool]));
    },
  };
}
