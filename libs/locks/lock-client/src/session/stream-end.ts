/** What the end of a stream means for the session. */
import { LockError, type LockErrorCode } from '../lock-error.ts';

export type StreamEnd = {
  /** The error code of the node. null if the stream broke, or ended without a code. */
  readonly code: LockErrorCode | null;
  readonly message: string;
  /** host:port, or ''. */
  readonly leaderAddress: string;
  /** The node ended it without an error. */
  readonly isRegular: boolean;
  readonly cause: unknown;
};

export const StreamVerdict = {
  /** Another node is the leader. */
  Redirect: 'redirect',
  /** The session is lost. */
  Expired: 'expired',
  /** A retry would fail in the same way. */
  Rejected: 'rejected',
  /**
   * TLS failed, the token was rejected, or a proxy responded instead of the node. Another node may
   * accept the client. If none does, only an existing session is worth further retries.
   */
  Blocked: 'blocked',
  /** Retry on another node. */
  Broken: 'broken',
} as const;
export type StreamVerdict = (typeof StreamVerdict)[keyof typeof StreamVerdict];

export function classifyStreamEnd({ code }: StreamEnd): StreamVerdict {
  switch (code) {
    case 'NotLeader':
      return StreamVerdict.Redirect;
    case 'SessionExpired':
      return StreamVerdict.Expired;
    case 'Invalid':
      return StreamVerdict.Rejected;
    case 'PermissionDenied':
    case 'Unimplemented':
    case 'Untrusted':
      return StreamVerdict.Blocked;
    default:
      return StreamVerdict.Broken;
  }
}

/** The error for calls that waited for the stream. */
export function streamEndToLockError({ cause, code, message }: StreamEnd): LockError {
  return new LockError(code ?? 'Unavailable', message, cause);
}
