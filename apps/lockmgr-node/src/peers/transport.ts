/**
 * Carries Raft messages between the replicas of a group. The messages of a turn become one frame
 * for each peer. Snapshots have separate streams (snapshot-transfer.ts).
 *
 * Each node opens a stream to each other node (peer-link.ts), and sends on it. Responses go back on
 * the peer's stream. A node also uses that stream if its own has no connection: the peer may have
 * another address than in the log or the DNS, or it may be a new member that isn't in this node's
 * log yet.
 */
import { assert } from '@windlass/base';
import {
  decodeMessages,
  encodeMessages,
  type Member,
  type Message,
  MessageKind,
  type NodeId,
} from '@windlass/raft';
import type { Log } from '@windlass/telemetry';
import { invalidArgument } from '../base/lock-failure.ts';
import type { ReplicaRunner } from '../replica/replica-runner.ts';
import type { PeerNetwork } from './network.ts';
import { openPeerLink, type PeerLink } from './peer-link.ts';
import { sendSnapshot } from './snapshot-transfer.ts';

/** A frame of this size is full. One more message still keeps it below gRPC's 4 MiB limit. */
const frameBytesMax = 1024 * 1024;

/**
 * Responses go back on the stream of the other node, which has just worked. So a leader and a
 * follower use one connection, which costs less CPU time than two.
 */
const responseKinds: ReadonlySet<MessageKind> = new Set([
  MessageKind.PreVoteResponse,
  MessageKind.VoteResponse,
  MessageKind.AppendResponse,
  MessageKind.HeartbeatResponse,
]);

type TransportDeps = {
  readonly runner: ReplicaRunner;
  readonly network: Pick<PeerNetwork, 'findRoute' | 'linkOptions'>;
  readonly log: Log;
  /** Handles a frame that a peer sent back on this node's stream. Throws if it is invalid. */
  readonly receive: (frame: Uint8Array) => void;
};

export class RaftTransport {
  readonly #deps: TransportDeps;
  /** The streams that this node has opened. */
  readonly #outbound = new Map<NodeId, PeerLink>();
  /** Senders for the streams that other nodes have opened. */
  readonly #inbound = new Map<NodeId, PeerLink['send']>();

  constructor(deps: TransportDeps) {
    this.#deps = deps;
  }

  /** Raft tolerates lost messages, so those that can't be sent now are dropped. */
  readonly send = (messages: readonly Message[]): void => {
    const { clusterId } = this.#deps.runner;
    const byPeer = new Map<NodeId, Message[]>();
    for (const message of messages) {
      const waiting = byPeer.get(message.to);
      if (waiting === undefined) byPeer.set(message.to, [message]);
      else waiting.push(message);
    }
    for (const [id, all] of byPeer) {
      const link = this.#outbound.get(id);
      const isResponse = all.every(({ kind }) => responseKinds.has(kind));
      const usesLink = link?.isConnected === true && !isResponse;
      const send = usesLink ? link.send : (this.#inbound.get(id) ?? link?.send);
      if (send === undefined) continue;
      const small = all.filter(({ kind }) => kind !== MessageKind.Snapshot);
      for (const frame of splitIntoFrames(small)) {
        if (!send(encodeMessages(clusterId, frame))) this.#reportUnreachable(id);
      }
      if (link === undefined) continue;
      for (const message of all) {
        if (message.kind === MessageKind.Snapshot) this.#sendSnapshot(link, message);
      }
    }
  };

  /** Opens and closes links after a change of the members. */
  setMembers(members: readonly Member[]): void {
    const { log, network, receive, runner } = this.#deps;
    const peers = members.filter(({ id }) => id !== runner.nodeId);
    for (const [id, link] of this.#outbound) {
      if (peers.some((peer) => peer.id === id && peer.address === link.address)) continue;
      link.close();
      this.#outbound.delete(id);
    }
    for (const { address, id } of peers) {
      if (this.#outbound.has(id)) continue;
      const link = openPeerLink({
        ...network.linkOptions,
        address,
        route: network.findRoute(address),
        log: log.child({ peer: id }),
        receive,
        onUnreachable: () => this.#handleStreamEnd(id),
      });
      this.#outbound.set(id, link);
    }
  }

  /**
   * Uses this stream of a peer for responses. Call it for every frame, because a late frame of a
   * stream that the peer has given up can displace the current one.
   */
  setInbound(id: NodeId, send: PeerLink['send']): void {
    this.#inbound.set(id, send);
  }

  /** Forgets a stream that has ended, unless another one has replaced it. */
  removeInbound(send: PeerLink['send']): void {
    for (const [id, each] of this.#inbound) {
      if (each !== send) continue;
      this.#inbound.delete(id);
      this.#handleStreamEnd(id);
    }
  }

  close(): void {
    this.setMembers([]);
  }

  /** A peer is disconnected when both streams have ended, in either order. */
  #handleStreamEnd(id: NodeId): void {
    if (this.#inbound.has(id) || this.#outbound.get(id)?.isConnected === true) return;
    this.#deps.runner.replica.reportDisconnected(id);
    this.#deps.runner.wake();
  }

  #reportUnreachable(id: NodeId): void {
    this.#deps.runner.replica.reportUnreachable(id);
    this.#deps.runner.wake();
  }

  /** Sends the newest snapshot in the background, and reports the result to the replica. */
  #sendSnapshot(link: PeerLink, message: Message): void {
    const { log, runner } = this.#deps;
    if (!link.isConnected) {
      runner.replica.snapshotSent(message.to, false);
      return;
    }
    const snapshot = runner.wal.openSnapshot();
    assert(snapshot !== null, 'the snapshot to send is on disk');
    const transfer = async () => {
      const arrived = await sendSnapshot(link, runner.clusterId, message, snapshot, log);
      runner.replica.snapshotSent(message.to, arrived);
      runner.wake();
    };
    void transfer();
  }
}

/**
 * Passes a frame of messages from a peer to the replica.
 *
 * @param runner null if this node isn't a member yet, or is suspended; the peer will send the
 *   messages again
 * @returns ID of the sender; 0 if there are no messages, or they were dropped
 * @throws LockFailure if the frame is invalid, or from another cluster
 */
export function receiveFrame(runner: ReplicaRunner | null, frame: Uint8Array): NodeId {
  const decoded = decodeMessages(frame);
  if (!decoded.ok) throw invalidArgument(`messages: ${decoded.error.message}`);
  if (runner === null) return 0;
  const { clusterId, messages } = decoded.value;
  if (clusterId !== runner.clusterId) {
    const message = `cluster_id: is ${clusterId}, but this node belongs to cluster ${runner.clusterId}`;
    throw invalidArgument(message);
  }
  for (const message of messages) {
    if (message.to !== runner.nodeId || message.kind === MessageKind.Snapshot) continue;
    runner.replica.receive(message);
  }
  runner.wake();
  return messages[0]?.from ?? 0;
}

/** Keeps the order. Most turns need only one frame. */
function splitIntoFrames(messages: readonly Message[]): readonly (readonly Message[])[] {
  const frames: Message[][] = [];
  let bytes = frameBytesMax;
  for (const message of messages) {
    if (bytes >= frameBytesMax) {
      frames.push([]);
      bytes = 0;
    }
    frames.at(-1)?.push(message);
    for (const { data } of message.entries) bytes += data.length;
  }
  return frames;
}
