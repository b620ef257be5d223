/**
 * Decides what a node with an empty disk does next, from the responses to its probes.
 *
 * A cluster is created only if all configured nodes are empty. The node whose name sorts first
 * creates it. A node that finds a cluster joins it instead, as a learner with a new ID, because it
 * may have voted under its old ID before it lost its disk.
 */
import type { Member } from '@windlass/raft';

/** A configured node and its probe response; null if it was unreachable. */
export type ProbedNode = {
  readonly name: string;
  readonly address: string;
  readonly response: {
    /** 0 if the node has no cluster. */
    readonly clusterId: number;
    readonly memberId: number;
    /** '' if the node knows no leader. */
    readonly leaderAddress: string;
    /** True if its cluster has this node's ID as a member. */
    readonly listsUs: boolean;
    /** Its LOCK_TOKEN_FLOOR. */
    readonly tokenFloor: number;
    /** Its clock, as Unix time. */
    readonly nowMs: number;
  } | null;
};

export type BootstrapStep =
  /** Some nodes are missing, or another node creates the cluster. */
  | { readonly kind: 'wait'; readonly missing: readonly string[] }
  | { readonly kind: 'form'; readonly others: readonly Member[] }
  | { readonly kind: 'join'; readonly clusterId: number; readonly address: string }
  /**
   * The cluster was created with this node, but the node wasn't notified. Its ID has never voted.
   * So it can start as if it had been offline since the beginning.
   */
  | { readonly kind: 'start-empty'; readonly clusterId: number };

/**
 * @param self this node's name
 * @param others all configured nodes but this one
 */
export function nextBootstrapStep(self: string, others: readonly ProbedNode[]): BootstrapStep {
  const members = others.filter(({ response }) => response !== null && response.clusterId !== 0);
  const formed = members.find(({ response }) => response?.listsUs === true);
  if (formed?.response) return { kind: 'start-empty', clusterId: formed.response.clusterId };
  const known = members.find(({ response }) => response?.leaderAddress !== '') ?? members[0];
  if (known?.response) {
    const { clusterId, leaderAddress } = known.response;
    return { kind: 'join', clusterId, address: leaderAddress || known.address };
  }
  const missing = others.filter(({ response }) => response === null).map(({ name }) => name);
  if (missing.length > 0) return { kind: 'wait', missing: missing.toSorted() };
  if (others.some(({ name }) => name < self)) return { kind: 'wait', missing: [] };
  return {
    kind: 'form',
    others: others.map(({ address, response, name }) => ({
      id: response?.memberId ?? 0,
      name,
      address,
    })),
  };
}
