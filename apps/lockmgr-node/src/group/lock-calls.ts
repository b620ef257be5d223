/**
 * Passes unary calls from gRPC to the ReplicaRunner. Each one waits for its answer until its
 * deadline, and leaves the queue when its caller is gone. Calls that must be forwarded wait here
 * until the leader is known.
 */
import { pause } from '@windlass/base';
import type { CallRequest, CallResponse } from '@windlass/lock-replica';
import { LockCode } from '@windlass/lock-wire';
import { LockFailure } from '../base/lock-failure.ts';
import type { ReplicaRunner } from '../replica/replica-runner.ts';

/** What a call knows about its caller. */
export type CallContext = {
  /** Aborts when the caller is gone, and at its deadline. */
  readonly signal: AbortSignal;
  /** Calls `listener` at the same time, or possibly after the answer. */
  onCancelled(listener: () => void): void;
};

/** For calls that must be carried out, even if nobody waits for the answer. */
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
  requireRunner(): ReplicaRunner;
};

export class LockCalls {
  readonly #group: CalledGroup;
  /** Waiting calls, which are notified when this node shuts down. */
  readonly #waiting = new Set<(failure: LockFailure) => void>();
  #isShuttingDown = false;
  /** The search for a leader, for all calls that wait for one. */
  #search: Promise<void> | null = null;

  constructor(group: CalledGroup) {
    this.#group = group;
  }

  /** Returns the runner that gets the calls. Throws UNAVAILABLE if this node can't serve any. */
  runner(): ReplicaRunner {
    return this.#group.requireRunner();
  }

  /** Asks this node. It refuses if it isn't the leader. */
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
        if (!isSettled) fail(new LockFailure(LockCode.Cancelled, 'the caller is gone'));
      });
    });
  }

  /**
   * Calls `listener` when this node shuts down or is suspended, unless the returned function was
   * called before. After a shutdown has begun, it is called at once, so late calls end, too.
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
   * Begins the shutdown. Waiting callers are notified at once, and retry on another node. If only
   * their connection broke, the error wouldn't tell them what to do.
   */
  shutDown(): void {
    this.#isShuttingDown = true;
    this.interrupt(shutdownError());
  }

  /** Ends all waiting calls and open streams. */
  interrupt(failure: LockFailure): void {
    for (const listener of this.#waiting) listener(failure);
  }

  /**
   * Returns the address to which a call must be forwarded, or '' if this node is now the leader.
   * Throws UNAVAILABLE if there is no leader for some time.
   */
  async leaderAddress({ signal }: CallContext): Promise<string> {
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

  /** Address of the leader, or '' if this node is the leader; null if there is none. */
  #knownLeader(): string | null {
    if (this.#group.foundLeader !== '') return this.#group.foundLeader;
    const { replica } = this.runner();
    if (replica.isServing) return '';
    const address = replica.leaderAddress;
    return address === '' || address === this.#group.self.address ? null : address;
  }

  /** Thousands of calls can wait. If each one looked for itself, they would delay the election. */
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

  /** Waits for the next leader while this node hands over. Throws UNAVAILABLE if there is none. */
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

/** The failure for an answer that isn't the one that the caller has asked for. */
export function toLockFailure(response: CallResponse): LockFailure {
  if (response.kind === 'rejected') {
    return new LockFailure(response.code, response.message, response.leaderAddress);
  }
  if (response.kind === 'retry-later')
    return new LockFailure(LockCode.Unavailable, response.message);
  return new LockFailure(LockCode.Unavailable, `unexpected answer: ${response.kind}`);
}

function shutdownError(): LockFailure {
  return new LockFailure(LockCode.Unavailable, 'this node is shutting down; retry on another one');
}
