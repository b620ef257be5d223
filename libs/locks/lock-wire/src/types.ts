/**
 * The frames of a session and the commands of the log, as objects. Their fields are documented in
 * proto/windlass/lock/v1/lock.proto and proto/windlass/lock/internal/v1/log.proto.
 *
 * All operations have the same fields, and so do all results. This way, V8 uses one hidden class on
 * the hot path. The factory functions set unused fields to 0 or ''.
 */

/** Same values as LockMode in lock.proto. */
export const LockMode = { Exclusive: 1, Shared: 2, Semaphore: 3 } as const;
export type LockMode = (typeof LockMode)[keyof typeof LockMode];

/** Same values as LockScope in lock.proto. */
export const LockScope = { Regional: 1, Global: 2 } as const;
export type LockScope = (typeof LockScope)[keyof typeof LockScope];

/** Same values as LockCode in lock.proto. */
export const LockCode = {
  Ok: 0,
  Queued: 1,
  Held: 2,
  WaitTimeout: 3,
  Cancelled: 4,
  NotHeld: 5,
  SessionExpired: 6,
  LimitMismatch: 9,
  Invalid: 10,
  ResourceExhausted: 11,
  NotLeader: 12,
  Unavailable: 13,
  NotFound: 14,
  PermissionDenied: 15,
  Unimplemented: 16,
  ForceReleased: 17,
} as const;
export type LockCode = (typeof LockCode)[keyof typeof LockCode];

/** The field numbers of Operation.kind. */
export const OperationKind = {
  Acquire: 2,
  Release: 3,
  Cancel: 4,
  SetMetadata: 5,
  Close: 6,
} as const;
export type OperationKind = (typeof OperationKind)[keyof typeof OperationKind];

/** The waitMs of an acquire that waits as long as its session exists. */
export const waitForever = 0xffff_ffff;

export type Operation = {
  readonly kind: OperationKind;
  /** Increases within a session. From 1; 0 in a unary release or close. */
  readonly sequence: number;
  /** Acquire, Release, SetMetadata. */
  readonly key: string;
  /** Acquire. */
  readonly mode: LockMode;
  /** Acquire of a semaphore: 1 to limit. */
  readonly permits: number;
  /** Acquire of a semaphore, otherwise 0. */
  readonly limit: number;
  /** Acquire: 0 doesn't wait. */
  readonly waitMs: number;
  /** Release, SetMetadata: the token of the grant. Cancel: the sequence of the acquire. */
  readonly token: number;
  /** Acquire, SetMetadata. */
  readonly metadata: Uint8Array;
  readonly scope: LockScope;
};

export type OperationResult = {
  readonly sequence: number;
  readonly code: LockCode;
  /** Fencing token of a grant, otherwise 0. */
  readonly token: number;
  readonly lastExclusiveToken: number;
  /** Position in the queue, from 1. After the 100th, the length of the queue. Otherwise 0. */
  readonly position: number;
  /** Names the field or the limit. Only for Invalid and ResourceExhausted, otherwise empty. */
  readonly message: string;
};

export type Hello = {
  /** 0 opens a new session. */
  readonly sessionId: number;
  readonly ttlMs: number;
  /** If `ttlMs` is 0, the session gets the nearest allowed TTL. 0 or absent: the default. */
  readonly preferredTtlMs?: number;
  readonly clientName: string;
  /** Absent: Regional. */
  readonly scope?: LockScope;
};

/** A lock that a client thinks it holds. */
export type Hold = { readonly key: string; readonly token: number };

export type SessionRequestFrame = {
  readonly hello: Hello | null;
  readonly operations: readonly Operation[];
  /** Number of this frame, from 1, set by the client. */
  readonly frame: number;
  /** Holds to check. The node returns revocations for lost ones. Usually absent, never empty. */
  readonly held?: readonly Hold[];
};

export type Welcome = {
  readonly sessionId: number;
  readonly ttlMs: number;
  readonly lastSequence: number;
  readonly region: string;
  /** Below 2^53. */
  readonly clusterId: number;
};

export type Revocation = { readonly key: string; readonly token: number; readonly code: LockCode };

export type SessionResponseFrame = {
  readonly welcome: Welcome | null;
  readonly results: readonly OperationResult[];
  readonly renewedFrame: number;
  readonly revocations: readonly Revocation[];
  /** Address of the leader ('' if unknown). Only in the last frame of a node that doesn't lead. */
  readonly redirect: string | null;
};

/** Same fields as SetLimits in log.proto. */
export type LockLimits = {
  readonly sessionsMax: number;
  readonly locksMax: number;
  readonly waitersPerLockMax: number;
  readonly holdsPerSessionMax: number;
};

/** The verified client of a session. Same fields as SessionOwner in log.proto. */
export type SessionOwner = {
  readonly tenant: string;
  readonly identity: string;
  readonly sharePercent: number;
  readonly isEnforced: boolean;
};

/** A change of the lock state. Each log entry has a batch of them. */
export type Command =
  | {
      readonly kind: 'operation';
      readonly sessionId: number;
      readonly operation: Operation;
    }
  | {
      readonly kind: 'open-session';
      readonly sessionId: number;
      readonly ttlMs: number;
      readonly clientName: string;
      readonly owner?: SessionOwner;
    }
  | { readonly kind: 'set-owner'; readonly sessionId: number; readonly owner?: SessionOwner }
  | {
      readonly kind: 'expire-session';
      readonly sessionId: number;
      readonly lastIndex: number;
      readonly term: number;
    }
  | {
      readonly kind: 'session-silent';
      readonly sessionId: number;
      readonly remainingMs: number;
      readonly lastIndex: number;
      readonly term: number;
    }
  | { readonly kind: 'session-heard'; readonly sessionId: number }
  | {
      readonly kind: 'end-wait';
      readonly sessionId: number;
      readonly sequence: number;
      readonly code: LockCode;
    }
  | {
      readonly kind: 'force-release';
      readonly key: string;
      readonly token: number;
      readonly actor: string;
      readonly reason: string;
    }
  | { readonly kind: 'raise-tokens'; readonly floor: number }
  | { readonly kind: 'set-version'; readonly version: number }
  | { readonly kind: 'set-limits'; readonly limits: LockLimits };
