/**
 * Handles a member that restarts with a new address. The log has the old one, where the others
 * can't reach it. So it sends them the new address, and the next leader writes it to the log.
 */
import { create } from '@bufbuild/protobuf';
import type { LockReplica } from '@windlass/lock-replica';
import { ProbeRequestSchema } from '@windlass/proto/lock/internal/v1/raft';
import type { Member } from '@windlass/raft';
import { type PeerAddress } from '../base/settings.ts';
import type { PeerCalls } from '../peers/peer-calls.ts';

/** Interval between two rounds. Other nodes may be offline, or have new addresses, too. */
const roundMs = 1_000;

const probeDeadlineMs = 1_000;

/** In the node's identity: the address in the log follows the settings. */
const followed = '';

/**
 * What a node's identity stores about its address: the one in the settings when it became a member.
 * The log can have another address on purpose, such as that of a proxy, or the one given by the
 * operator who added the node. So this difference doesn't matter. But once the settings have
 * changed, the log always follows them.
 *
 * @param noted undefined in the identity of an older program
 */
export function addressNote(noted: string | undefined, address: string): string {
  return noted === undefined || noted === address ? address : followed;
}

export function isFollowed(note: string): boolean {
  return note === followed;
}

type AnnouncementDeps = {
  readonly self: Member;
  readonly replica: LockReplica;
  /** Addresses of the nodes in the settings, because all nodes may have moved at once. */
  readonly configured: readonly PeerAddress[];
  readonly calls: PeerCalls;
};

/**
 * Returns a function that stops it. It continues after the log has the address, for nodes that were
 * offline. They receive messages from their leader, but can answer only if they know its new
 * address. And without their answers, they don't get the rest of the log.
 */
export function announceAddress(deps: AnnouncementDeps): () => void {
  const { calls, configured, replica, self } = deps;
  const { address, id, name } = self;
  const request = create(ProbeRequestSchema, { name, memberId: BigInt(id), address });
  const announce = () => {
    replica.memberAddress(id, address);
    const addresses = new Set([...replica.members, ...configured].map((each) => each.address));
    addresses.delete(address);
    for (const other of addresses) void calls.probe(other, request, probeDeadlineMs);
  };
  announce();
  const timer = setInterval(announce, roundMs);
  return () => clearInterval(timer);
}
