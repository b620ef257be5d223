/** The interface of a simulated node. The implementation is LockNode in lock-node.ts. */
import type { CallRequest, LockReplica } from '@windlass/lock-replica';
import type { SessionRequestFrame } from '@windlass/lock-wire';
import type { Member, NodeId } from '@windlass/raft';
import type { Disk } from '../world/disk.ts';
import type { Host } from '../world/host.ts';
import type { Image } from './programs.ts';

/** A member's response to a probe. */
export type ProbeResponse = { readonly listsCaller: boolean; readonly leaderAddress: string };

export type SimulatedNode = {
  /** As in a StatefulSet, but from 1. The address is derived from it. */
  readonly ordinal: number;
  readonly name: string;
  readonly host: Host;
  /** Changes when the disk is lost. */
  readonly id: NodeId;
  readonly disk: Disk<Image>;
  /** Newest version of the lock machine that it supports. */
  readonly versionMax: number;
  /** True if its disk shows that it belongs to the cluster. */
  readonly isMember: boolean;
  /** True if the node has the cluster's state, either from the start or from a leader. */
  readonly hasState: boolean;
  /** True if an operator has removed the node. It doesn't start again. */
  readonly isRetired: boolean;
  /** Null while the node is down or not yet a member. */
  readonly replica: LockReplica | null;
  /** True if the node accepts connections from clients. */
  readonly isServing: boolean;

  readonly start: () => void;
  readonly crash: () => void;
  readonly upgrade: (versionMax: number) => void;
  readonly wipe: () => void;
  readonly retire: () => void;
  readonly handOver: () => void;
  readonly startAsMember: () => void;
  readonly probe: (caller: NodeId) => ProbeResponse | null;
  readonly join: (call: number, member: Member, machineVersionMax: number) => void;

  /** A message for the node with this ID. Ignored if the node has another ID now. */
  readonly receive: (id: NodeId, work: (replica: LockReplica) => void) => void;
  /** All connections to the node with this ID have closed. */
  readonly reportDisconnected: (peer: NodeId) => void;
  /** Keeps the image of a leader's snapshot until the node installs it. */
  readonly keepImage: (index: number, image: Image) => void;

  readonly connect: (stream: number) => void;
  readonly frame: (stream: number, frame: SessionRequestFrame) => void;
  readonly disconnect: (stream: number) => void;
  readonly call: (call: number, request: CallRequest) => void;
  readonly cancelCall: (call: number) => void;
};
