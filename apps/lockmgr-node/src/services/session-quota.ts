/**
 * Limits the sessions of each client address. The lock machine limits those of tenants.
 *
 * The leader does the counting, because it opens all sessions, and other nodes forward the
 * client addresses. A new leader starts from zero, and counts older sessions on their next use.
 */
import type { LockReplica, ReplicaNotice } from '@windlass/lock-replica';
import type { SessionOwner } from '@windlass/lock-wire';
import { ClientQuota } from './client-quota.ts';

/** The part of a ReplicaRunner that is used here. */
type FollowedRunner = {
  readonly replica: Pick<LockReplica, 'isServing' | 'machine'>;
  readonly onNotice: (listener: (notice: ReplicaNotice) => void) => unknown;
};

/** Call this with the new session, or with null if there is none. Only the first call counts. */
export type Opened = (sessionId: number | null) => void;

export class SessionQuota {
  readonly #sessionsMax: number;
  #runner: FollowedRunner | null = null;
  #slots: ClientQuota;
  /** For each session, the function that releases its slot. */
  #sessions = new Map<number, () => void>();

  constructor(sessionsMax: number) {
    this.#sessionsMax = sessionsMax;
    this.#slots = new ClientQuota('sessions', sessionsMax);
  }

  /** Call this when the node has become a member. */
  follow(runner: FollowedRunner): void {
    this.#runner = runner;
    runner.onNotice((notice) => {
      const { kind } = notice;
      if (kind === 'session-closed' || kind === 'session-expired') {
        this.#sessions.get(notice.sessionId)?.();
        this.#sessions.delete(notice.sessionId);
      }
      if (kind !== 'leadership-lost') return;
      this.#slots = new ClientQuota('sessions', this.#sessionsMax);
      this.#sessions = new Map();
    });
  }

  /** Call this before a session is opened. Throws like ClientQuota.take(). */
  open(address: string | null, owner?: SessionOwner): Opened {
    const releaseSlot = this.#slots.take(address, owner);
    const sessions = this.#sessions;
    let isOpening = true;
    return (sessionId) => {
      if (!isOpening) return;
      isOpening = false;
      if (sessionId === null) releaseSlot();
      else sessions.set(sessionId, releaseSlot);
    };
  }

  /** Call this when a session is used. An earlier leader may have opened it. */
  use(sessionId: number, getAddress: () => string | null): void {
    const replica = this.#runner?.replica;
    if (replica?.isServing !== true || this.#sessions.has(sessionId)) return;
    const address = replica.machine.session(sessionId) === null ? null : getAddress();
    if (address !== null) this.#sessions.set(sessionId, this.#slots.add(address));
  }
}
