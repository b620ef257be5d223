/** The interface for sessions, with or without the client library. */

/** How a lock is taken. `limit` is for semaphores, and 0 for other modes. */
export type LockKind =
  | { readonly mode: 'exclusive' | 'shared'; readonly limit: 0 }
  | { readonly mode: 'semaphore'; readonly limit: number };

export type LockRequest = {
  readonly key: string;
  readonly kind: LockKind;
  /** 0: doesn't wait. */
  readonly waitMs: number;
};

export type Held = {
  readonly token: number;
  /** How long it is guaranteed to be held without another renewal. 0 if it was released or lost. */
  readonly remainingMs: () => number;
  readonly release: () => Promise<ReleaseOutcome>;
};

export type AcquireOutcome =
  | { readonly kind: 'granted'; readonly held: Held }
  | { readonly kind: 'not-granted' }
  | Lost
  | Unexpected;

export type ReleaseOutcome = { readonly kind: 'released' } | Lost | Unexpected;

/** The session is over, or no node has responded during its lifetime. */
export type Lost = { readonly kind: 'lost' };

/** A response that is always wrong, even during faults. */
export type Unexpected = {
  readonly kind: 'unexpected';
  readonly rule: 'expired-early' | 'unexpected-answer';
  readonly detail: string;
};

export type LockSession = {
  readonly acquire: (wish: LockRequest) => Promise<AcquireOutcome>;
  /** Stops the renewals, like a paused client. Resolves when none is in flight. */
  readonly stopRenewing: () => Promise<void>;
  readonly ttlMs: number;
  /** Ends the session, if a node responds. Never rejects. */
  readonly close: () => Promise<void>;
};
