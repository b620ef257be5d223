/** A failed lock operation. Callers get its gRPC status, with a LockError in the details. */
import { create } from '@bufbuild/protobuf';
import { anyPack } from '@bufbuild/protobuf/wkt';
import { status } from '@grpc/grpc-js';
import { DomainError, GrpcError } from '@windlass/grpc';
import { LockCode } from '@windlass/lock-wire';
import { LockErrorSchema } from '@windlass/proto/lock/v1';

/**
 * The gRPC status for each LockCode. docs/reference/grpc.md is generated from it.
 *
 * None is DEADLINE_EXCEEDED or CANCELLED: gRPC itself uses these if a call's outcome is unknown.
 */
export const lockStatuses: Readonly<Record<LockCode, status>> = {
  [LockCode.Ok]: status.OK,
  [LockCode.Queued]: status.OK,
  [LockCode.Held]: status.ABORTED,
  [LockCode.WaitTimeout]: status.ABORTED,
  [LockCode.Cancelled]: status.ABORTED,
  [LockCode.NotHeld]: status.FAILED_PRECONDITION,
  [LockCode.SessionExpired]: status.FAILED_PRECONDITION,
  [LockCode.LimitMismatch]: status.FAILED_PRECONDITION,
  [LockCode.Invalid]: status.INVALID_ARGUMENT,
  [LockCode.ResourceExhausted]: status.RESOURCE_EXHAUSTED,
  [LockCode.NotLeader]: status.UNAVAILABLE,
  [LockCode.Unavailable]: status.UNAVAILABLE,
  [LockCode.NotFound]: status.NOT_FOUND,
  [LockCode.PermissionDenied]: status.PERMISSION_DENIED,
  [LockCode.Unimplemented]: status.UNIMPLEMENTED,
  [LockCode.ForceReleased]: status.ABORTED,
};

export class LockFailure extends DomainError {
  override readonly name = 'LockFailure';
  readonly code: LockCode;
  /** host:port of the leader, or ''. */
  readonly leaderAddress: string;

  constructor(code: LockCode, message: string, leaderAddress = '') {
    super(message);
    this.code = code;
    this.leaderAddress = leaderAddress;
  }

  override toGrpcError(): GrpcError {
    const { code, leaderAddress, message } = this;
    const detail = create(LockErrorSchema, { code, message, leaderAddress });
    return new GrpcError(lockStatuses[code], message, {
      details: [anyPack(LockErrorSchema, detail)],
      cause: this,
    });
  }
}

/** INVALID_ARGUMENT. The message should name the field. */
export function invalidArgument(message: string): LockFailure {
  return new LockFailure(LockCode.Invalid, message);
}
