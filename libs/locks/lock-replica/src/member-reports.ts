/**
 * What members report about themselves, outside the log: the newest version of the lock machine
 * that they support, and new addresses.
 */
import type { Configuration, ConfigurationChange, Member, NodeId } from '@windlass/raft';

export class MemberReports {
  readonly #versions = new Map<NodeId, number>();
  /** Reported addresses. Each is valid until the log has a new address for the member. */
  readonly #addresses = new Map<NodeId, string>();

  setVersion(id: NodeId, machineVersionMax: number): void {
    this.#versions.set(id, machineVersionMax);
  }

  setAddress(id: NodeId, address: string): void {
    this.#addresses.set(id, address);
  }

  /** Newest version that all members support; 0 until all of them have reported. */
  getCommonVersion(members: readonly Member[]): number {
    return Math.min(...members.map(({ id }) => this.#versions.get(id) ?? 0));
  }

  /** The members of both configurations, with their current addresses. `newest` comes first. */
  listPeers(newest: Configuration, applied: Configuration): readonly Member[] {
    const leaving = applied.members.filter(({ id }) => findAddress(newest, id) === undefined);
    return [...newest.members, ...leaving].map((member) => this.#withCurrentAddress(member));
  }

  /** Address changes that must be written to the log. */
  listAddressChanges({ members }: Configuration): readonly ConfigurationChange[] {
    return members
      .filter((member) => this.#withCurrentAddress(member).address !== member.address)
      .map((member) => ({ kind: 'update', member: this.#withCurrentAddress(member) }));
  }

  /** A configuration was applied. Its new addresses replace the reported ones. */
  applied(before: Configuration, after: Configuration): void {
    for (const id of this.#addresses.keys()) {
      if (findAddress(before, id) !== findAddress(after, id)) this.#addresses.delete(id);
    }
  }

  #withCurrentAddress(member: Member): Member {
    return { ...member, address: this.#addresses.get(member.id) ?? member.address };
  }
}

function findAddress({ members }: Configuration, id: NodeId): string | undefined {
  return members.find((member) => member.id === id)?.address;
}
