/**
 * Errors in gRPC. The status has the code and the message. Details for programs are a
 * google.rpc.Status in the trailer grpc-status-details-bin. The codes come from the registry in
 * @windlass/errors.
 */
import {
  create,
  type DescMessage,
  fromBinary,
  type MessageShape,
  toBinary,
} from '@bufbuild/protobuf';
import { type Any, anyPack, anyUnpack } from '@bufbuild/protobuf/wkt';
import { status as codes, Metadata } from '@grpc/grpc-js';
import { getErrorCode, isTransient, toGrpcStatus, WindlassError } from '@windlass/errors';
import { ErrorInfoSchema, StatusSchema } from '@windlass/proto/google/rpc';

const detailsKey = 'grpc-status-details-bin';
const domain = 'windlass.dev';

export type GrpcErrorOptions = { readonly details?: readonly Any[]; readonly cause?: unknown };

/** A status other than OK: the result of a call, or what a handler throws to reject one. */
export class GrpcError extends Error {
  override readonly name = 'GrpcError';
  /** A number from grpc-js' `status`. */
  readonly code: number;
  readonly details: readonly Any[];

  constructor(code: number, message: string, options: GrpcErrorOptions = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.details = options.details ?? [];
  }

  get codeName(): string {
    return getCodeName(this.code);
  }

  /** The first detail of this type; null if there is none, or it can't be decoded. */
  detail<Schema extends DescMessage>(schema: Schema): MessageShape<Schema> | null {
    for (const detail of this.details) {
      try {
        const message = anyUnpack(detail, schema);
        if (message !== undefined) return message;
      } catch {
        // From another version or another program. The code is enough.
        continue;
      }
    }
    return null;
  }
}

/** The name in grpc-js, such as UNAVAILABLE. */
export function getCodeName(code: number): string {
  return codes[code] ?? `CODE_${code}`;
}

/** An error with its own codes. Handlers throw it, and toCallStatus() converts it. */
export abstract class DomainError extends Error {
  abstract toGrpcError(): GrpcError;
}

export type GrpcStatus = {
  readonly code: number;
  readonly details: string;
  readonly metadata: Metadata;
};

/**
 * The status for the caller. A GrpcError is sent unchanged. A DomainError converts itself. A
 * WindlassError is converted by the registry, with an ErrorInfo. Other errors only show that the
 * server has failed, or that a retry may help.
 */
export function toCallStatus(error: unknown): GrpcStatus {
  const known = error instanceof GrpcError ? error : toGrpcError(error);
  const metadata = new Metadata();
  if (known.details.length > 0) metadata.set(detailsKey, encodeDetails(known));
  return { code: known.code, details: known.message, metadata };
}

function toGrpcError(error: unknown): GrpcError {
  if (error instanceof DomainError) return error.toGrpcError();
  if (error instanceof WindlassError && error.code !== 'internal') {
    const info = create(ErrorInfoSchema, {
      reason: getErrorCode(error),
      domain,
      metadata: Object.fromEntries(error.fields.map(({ field, message }) => [field, message])),
    });
    return new GrpcError(toGrpcStatus(error), error.detail, {
      details: [anyPack(ErrorInfoSchema, info)],
      cause: error,
    });
  }
  if (isTransient(error)) {
    const message = 'A required system is not available.';
    return new GrpcError(codes.UNAVAILABLE, message, { cause: error });
  }
  return new GrpcError(codes.INTERNAL, 'Internal server error. See the server log for details.', {
    cause: error,
  });
}

function encodeDetails({ code, message, details }: GrpcError): Buffer {
  const status = create(StatusSchema, { code, message, details: [...details] });
  return Buffer.from(toBinary(StatusSchema, status));
}

/** Converts a received status into an error. Details that can't be decoded are left out. */
export function fromCallStatus(status: GrpcStatus, cause?: unknown): GrpcError {
  const details = decodeDetails(status.metadata);
  return new GrpcError(status.code, status.details, { details, cause });
}

function decodeDetails(metadata: Metadata): readonly Any[] {
  const [bytes] = metadata.get(detailsKey);
  if (!Buffer.isBuffer(bytes)) return [];
  try {
    return fromBinary(StatusSchema, bytes).details;
  } catch {
    // Other servers can send anything here. The code and the message are enough.
    return [];
  }
}

const serverErrorCodes: ReadonlySet<number> = new Set([
  codes.INTERNAL,
  codes.UNKNOWN,
  codes.DATA_LOSS,
]);

/** True for server errors, which are logged in full. */
export function isServerError(status: { readonly code: number }): boolean {
  return serverErrorCodes.has(status.code);
}
