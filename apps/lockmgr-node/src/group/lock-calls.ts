/**
 * Passes unary calls from gRPC to the ReplicaRunner. A call waits for its response until its
 * deadline, and is cancelled if the client disconnects. Calls that must be forwarded wait here
 * until the leader is known.
 */
import { pause } from '@windlass/base';
import type { CallRequest, CallResponse } from '@windlass/lock-replica';
import { LockCode } from '@windlass/lock-wire';
import { LockFailure } from '../base/lock-failure.ts';
import type { ReplicaRunner } from '../replica/replica-runner.ts';

/** The cancellation state of a call. */
export type CallContext = {
  /** Aborts when the client cancels the call, or its deadline passes. */
  readonly signal: AbortSignal;
  /** Calls `listener` on cancellation. It may also be called after the response. */
  onCancelled(listener: () => void): void;
};

/** For calls that must complete even if the client stops waiting. */
export const uncancellable: CallContext = {
  signal: new AbortController().signal,
  onCancelled: () => undefined,
};

/** How long a call waits for a leader: several elections, but not longer than its own deadline. */
const leaderWaitMs = 3_000;

/** Interval for checking whether there is a leader. */
const leaderPollMs = 20;

/** After this time, waiting calls check their own deadlines. */
const searchMs = 500;

/** The part of a RaftGroup that is used here. */
type CalledGroup = {
  readonly self: { readonly address: string };
  readonly foundLeader: string;
  readonly runner: ReplicaRunner | null;
  requireRunner(): ReplicaRunner;
};

export class LockCalls {
  readonly #group: CalledGroup;
  /** Waiting calls, which are notified when this node shuts down. */
  readonly #waiting = new Set<(failure: LockFailure) => void>();
  #isShuttingDown = false;
  /** The current poll for a leader, shared by all waiting calls. */
  #search: Promise<void> | null = null;

  constructor(group: CalledGroup) {
    this.#group = group;
  }

  /** Returns the runner that gets the calls. Throws UNAVAILABLE if this node can't serve any. */
  runner(): ReplicaRunner {
    return this.#group.requireRunner();
  }

  /** Submits a request to the local replica. Rejects with NOT_LEADER on a follower. */
  submit(request: CallRequest, context: CallContext): Promise<CallResponse> {
    return new Promise((resolve, reject) => {
      if (this.#isShuttingDown) throw shutdownError();
      let isSettled = false;
      const cancel = this.runner().call(request, (response) => {
        isSettled = true;
        forget();
        if (response.kind === 'rejected') reject(toLockFailure(response));
        else resolve(response);
      });
      const fail = (failure: LockFailure) => {
        cancel();
        forget();
        reject(failure);
      };
      const forget = this.onInterrupt(fail);
      context.onCancelled(() => {
        if (!isSettled) fail(cancelledError());
      });
    });
  }

  /**
   * Calls `listener` when this node shuts down or is suspended, or immediately if it is already
   * shutting down. Returns a function that removes the listener.
   */
  onInterrupt(listener: (failure: LockFailure) => void): () => void {
    if (this.#isShuttingDown) {
      listener(shutdownError());
      return () => undefined;
    }
    this.#waiting.add(listener);
    return () => void this.#waiting.delete(listener);
  }

  /**
   * Fails all waiting calls with UNAVAILABLE, so that clients retry on another node. A closed
   * connection alone wouldn't give them a usable error.
   */
  shutDown(): void {
    this.#isShuttingDown = true;
    this.interrupt(shutdownError());
  }

  /** Fails all waiting calls and open streams. */
  interrupt(failure: LockFailure): void {
    for (const listener of this.#waiting) listener(failure);
  }

  /**
   * Returns the address to which a call must be forwarded, or '' if this node is now the leader.
   * Throws UNAVAILABLE if there is no leader for some time.
   */
  async leaderAddress({ signal }: Pick<CallContext, 'signal'>): Promise<string> {
    const untilMs = performance.now() + leaderWaitMs;
    for (;;) {
      const address = this.#knownLeader();
      if (address !== null) return address;
      if (this.#isShuttingDown) throw shutdownError();
      if (signal.aborted || performance.now() > untilMs) {
        throw new LockFailure(LockCode.Unavailable, 'the cluster has no leader');
      }
      this.#search ??= this.#searchLeader();
      await this.#search;
    }
  }

  /** Calls `listener` after each election. Returns a function that removes the listener. */
  onNewLeader(listener: (address: string) => void): () => void {
    const { runner } = this.#group;
    const forget = runner?.onNotice(({ kind }) => {
      if (kind === 'leader-changed') listener(runner.replica.leaderAddress);
    });
    return () => forget?.();
  }

  /**
   * Like onNewLeader(), but only if another node replaces the leader at this address. If that leader
   * is frozen, the calls that were forwarded to it would wait until their connection times out.
   */
  onLeaderReplaced(address: string, listener: (failure: LockFailure) => void): () => void {
    return this.onNewLeader((leader) => {
      if (leader === address) return;
      const message = 'the leader was replaced before it responded; retry the call unchanged';
      listener(new LockFailure(LockCode.Unavailable, message));
    });
  }

  /** Address of the leader, or '' if this node is the leader; null if there is none. */
  #knownLeader(): string | null {
    if (this.#group.foundLeader !== '') return this.#group.foundLeader;
    const { replica } = this.runner();
    if (replica.isServing) return '';
    const address = replica.leaderAddress;
    return address === '' || address === this.#group.self.address ? null : address;
  }

  /** Polls once for all waiting calls. Thousands of separate timers would delay the election. */
  async #searchLeader(): Promise<void> {
    const untilMs = performance.now() + searchMs;
    try {
      do {
        await pause(leaderPollMs);
      } while (
        this.#knownLeader() === null &&
        !this.#isShuttingDown &&
        performance.now() < untilMs
      );
    } finally {
      this.#search = null;
    }
  }

  /**
   * Waits for the next leader during a leadership transfer. Throws UNAVAILABLE if there is none.
   */
  async waitForNextLeader({ signal }: CallContext): Promise<number> {
    const untilMs = performance.now() + leaderWaitMs;
    const { replica } = this.runner();
    const { id } = replica.raft.status();
    for (;;) {
      const { leader } = replica.raft.status();
      if (leader !== 0 && leader !== id) return leader;
      if (signal.aborted || performance.now() > untilMs) {
        throw new LockFailure(LockCode.Unavailable, 'no other node has taken over the leadership');
      }
      await pause(leaderPollMs);
    }
  }
}

/** Converts a rejection, or a response of the wrong kind, to an error. */
export function toLockFailure(response: CallResponse): LockFailure {
  if (response.kind === 'rejected') {
    return new LockFailure(response.code, response.message, response.leaderAddress);
  }
  if (response.kind === 'retry-later')
    return new LockFailure(LockCode.Unavailable, response.message);
  return new LockFailure(LockCode.Unavailable, `unexpected response: ${response.kind}`);
}

/** Not CANCELLED, which would promise that the operation holds nothing. */
export function cancelledError(): LockFailure {
  return new LockFailure(LockCode.Unavailable, 'the client cancelled the call');
}

function shutdownError(): LockFailure {
  return new LockFailure(LockCode.Unavailable, 'this node is shutting down; retry on another one');
}
