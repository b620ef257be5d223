/** What one observer knows about an election. A slow observer skips to the current leader. */
import { create, equals } from '@bufbuild/protobuf';
import { type ObserveResponse, ObserveResponseSchema } from '@windlass/proto/lock/v1';
import type { ReplicaRunner } from '../../replica/replica-runner.ts';
import type { Cursor } from './cursor.ts';

type LeaderCursorDeps = {
  readonly replica: ReplicaRunner['replica'];
  readonly election: string;
  readonly showsSessions: boolean;
};

export class LeaderCursor implements Cursor<ObserveResponse> {
  readonly #deps: LeaderCursorDeps;
  /** The response that needn't be repeated. null at the start, and if a heartbeat is due. */
  #sent: ObserveResponse | null = null;
  #needsCheck = true;
  #hasCaughtUp = false;

  constructor(deps: LeaderCursorDeps) {
    this.#deps = deps;
  }

  get isDue(): boolean {
    // While this node is disconnected, its last known holder may no longer be the leader.
    const isConnected = this.#deps.replica.raft.leader !== 0;
    return this.#needsCheck && this.#hasCaughtUp && isConnected;
  }

  /** This node has applied everything that was committed before the observer's call. */
  onCaughtUp(): void {
    this.#hasCaughtUp = true;
  }

  onEntry(): void {
    this.#needsCheck = true;
  }

  onSnapshot(): void {
    this.#needsCheck = true;
  }

  onHeartbeat(): void {
    this.#needsCheck = true;
    this.#sent = null;
  }

  next(): ObserveResponse | null {
    this.#needsCheck = false;
    const current = this.#readLeader();
    if (this.#sent !== null && equals(ObserveResponseSchema, current, this.#sent)) return null;
    this.#sent = current;
    return current;
  }

  #readLeader(): ObserveResponse {
    const { election, replica, showsSessions } = this.#deps;
    const holder = replica.machine.get(election)?.holders[0];
    if (holder === undefined) return create(ObserveResponseSchema);
    return create(ObserveResponseSchema, {
      term: BigInt(holder.token),
      sessionId: BigInt(showsSessions ? holder.sessionId : 0),
      value: holder.metadata,
    });
  }
}
