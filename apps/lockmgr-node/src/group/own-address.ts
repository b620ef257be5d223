/**
 * Handles a member that restarts with a new address. Its peers only have the old one from the log.
 * So it announces the new address to them, and the leader writes it to the log.
 */
import type { LockReplica } from '@windlass/lock-replica';
import type { Member } from '@windlass/raft';
import { type PeerAddress } from '../base/settings.ts';
import type { PeerCalls } from '../peers/peer-calls.ts';

/** Interval between two rounds. Other nodes may be offline, or have new addresses, too. */
const roundMs = 1_000;

const probeDeadlineMs = 1_000;

/** Stored instead of an address once the configured address has changed. */
const changedMarker = '';

/**
 * Returns the address to store in the node's identity, which is used to detect a change of the
 * configured address.
 *
 * The log may have a different address on purpose, such as a proxy's, or one that an operator
 * passed to AddMember. That address is kept until the configured one changes. From then on, the log
 * follows the settings.
 *
 * @param stored the stored value; undefined at the first start
 */
export function getStoredAddress(stored: string | undefined, address: string): string {
  return stored === undefined || stored === address ? address : changedMarker;
}

export function followsSettings(stored: string): boolean {
  return stored === changedMarker;
}

type AnnouncementDeps = {
  readonly self: Member;
  readonly replica: LockReplica;
  /** Addresses of the nodes in the settings, because all nodes may have moved at the same time. */
  readonly configured: readonly PeerAddress[];
  readonly calls: PeerCalls;
};

/**
 * Announces the address periodically, and returns a function that stops it.
 *
 * It continues after the address is committed, for peers that were offline. They can only respond
 * to a leader whose new address they know, and until they respond, they don't get the rest of the
 * log.
 */
export function announceAddress(deps: AnnouncementDeps): () => void {
  const { calls, configured, replica, self } = deps;
  const { address, id, name } = self;
  const request = { name, memberId: BigInt(id), address };
  const announce = () => {
    replica.setMemberAddress(id, address);
    const addresses = new Set([...replica.members, ...configured].map((each) => each.address));
    addresses.delete(address);
    for (const other of addresses) void calls.probe(other, request, probeDeadlineMs);
  };
  announce();
  const timer = setInterval(announce, roundMs);
  return () => clearInterval(timer);
}
