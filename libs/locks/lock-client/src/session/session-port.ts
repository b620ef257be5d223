/** The interface and the settings of the session engine. */
import type { Hold, LockScope, Revocation, SessionRequestFrame } from '@windlass/lock-wire';
import type { LockError } from '../lock-error.ts';
import type { Route } from './address-plan.ts';

/**
 * What the engine needs from its owner. These functions must not call the engine back directly,
 * except for submit().
 */
export type SessionPort = {
  /** Opens a stream, which replaces the last one. */
  readonly connect: (route: Route) => void;
  readonly send: (frame: SessionRequestFrame) => void;
  /** Closes the stream without reporting its end. */
  readonly disconnect: () => void;
  /** Closes the stream and its connection, which may be dead. */
  readonly giveUpConnection: () => void;
  /** The locks that the client believes it holds. */
  readonly held: () => Iterable<Hold>;
  /** These locks were revoked. One frame can name thousands. */
  readonly revoked: (revocations: readonly Revocation[]) => void;
  /** The session is lost, with all its locks. */
  readonly lost: (error: LockError) => void;
  /** Closes the previous session, which the client abandoned. It may still hold locks. */
  readonly closeAbandoned: (sessionId: number) => void;
  readonly closed: () => void;
};

export type SessionSettings = {
  /** As in Hello. If both are 0, the session gets the node's default. */
  readonly ttlMs: number;
  readonly preferredTtlMs: number;
  readonly clientName: string;
  readonly scope: LockScope;
  /** Whether waiting acquires are requested again after the session is lost. */
  readonly retriesAcquires: boolean;
};
