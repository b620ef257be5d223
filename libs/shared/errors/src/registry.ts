/**
 * The registry of all errors. HTTP responses, gRPC statuses, exit codes and docs/reference/errors.md are all
 * derived from it. Read next: windlass-error.ts, problem.ts.
 *
 * Codes are part of the public interface. You can add one, but never rename it or change its
 * status.
 */
import type { ExitCode } from './exit-codes.ts';
import type { GrpcStatus } from './grpc.ts';

export type ErrorEntry = {
  /** HTTP status, 400 to 599. */
  readonly status: number;
  /** Short and constant. Describes the kind of error, not the individual case. */
  readonly title: string;
  readonly grpcStatus: keyof typeof GrpcStatus;
  readonly exitCode: keyof typeof ExitCode;
  /** True if the same request may succeed later without any change by the caller. */
  readonly transient: boolean;
  /** When the error occurs, and what the caller can do. One paragraph of Markdown. */
  readonly description: string;
};

export const errorRegistry = {
  'validation-failed': {
    status: 400,
    title: 'The request is not valid',
    grpcStatus: 'INVALID_ARGUMENT',
    exitCode: 'Usage',
    transient: false,
    description:
      'Fields, parameters or headers are not valid. `errors` lists all of them, with their limits.',
  },
  'malformed-body': {
    status: 400,
    title: 'The body could not be read',
    grpcStatus: 'INVALID_ARGUMENT',
    exitCode: 'Usage',
    transient: false,
    description: 'The body is not valid JSON, not valid UTF-8, or has the wrong length.',
  },
  'malformed-request': {
    status: 400,
    title: 'The request is malformed',
    grpcStatus: 'INVALID_ARGUMENT',
    exitCode: 'Usage',
    transient: false,
    description: 'The request is not valid HTTP/1.1.',
  },
  'invalid-cursor': {
    status: 400,
    title: 'The cursor is not valid',
    grpcStatus: 'INVALID_ARGUMENT',
    exitCode: 'Usage',
    transient: false,
    description: 'The cursor is not from this list, or was changed. Start again without a cursor.',
  },
  'cursor-filter-mismatch': {
    status: 400,
    title: 'The cursor does not match the filters',
    grpcStatus: 'INVALID_ARGUMENT',
    exitCode: 'Usage',
    transient: false,
    description:
      'The cursor was created with different filters. Send the same filters, or start again without a cursor.',
  },
  unauthenticated: {
    status: 401,
    title: 'Authentication required',
    grpcStatus: 'UNAUTHENTICATED',
    exitCode: 'Rejected',
    transient: false,
    description: 'The request has no user ID, or its token is missing, expired or not valid.',
  },
  forbidden: {
    status: 403,
    title: 'Permission denied',
    grpcStatus: 'PERMISSION_DENIED',
    exitCode: 'Rejected',
    transient: false,
    description: 'The user does not have permission for this action.',
  },
  'quota-exceeded': {
    status: 403,
    title: 'Quota exceeded',
    grpcStatus: 'RESOURCE_EXHAUSTED',
    exitCode: 'Rejected',
    transient: false,
    description:
      'The request would exceed a quota of the user, or of a team. `errors` has the quota and its limit.',
  },
  'not-found': {
    status: 404,
    title: 'Not found',
    grpcStatus: 'NOT_FOUND',
    exitCode: 'Rejected',
    transient: false,
    description: 'The resource does not exist, or belongs to another user.',
  },
  'method-not-allowed': {
    status: 405,
    title: 'The method is not allowed',
    grpcStatus: 'UNIMPLEMENTED',
    exitCode: 'Usage',
    transient: false,
    description: 'This path does not support the method. `Allow` lists the supported ones.',
  },
  'not-acceptable': {
    status: 406,
    title: 'No acceptable media type',
    grpcStatus: 'INVALID_ARGUMENT',
    exitCode: 'Usage',
    transient: false,
    description: 'The API supports none of the media types in `Accept`.',
  },
  'request-timeout': {
    status: 408,
    title: 'The request timed out',
    grpcStatus: 'DEADLINE_EXCEEDED',
    exitCode: 'TryAgain',
    transient: true,
    description: 'The client did not send the whole request in time. Nothing was changed.',
  },
  'not-started': {
    status: 409,
    title: 'The container has not started',
    grpcStatus: 'FAILED_PRECONDITION',
    exitCode: 'Rejected',
    transient: false,
    description: 'It has no log yet. Its events have the reason.',
  },
  conflict: {
    status: 409,
    title: 'The request conflicts with the current state',
    grpcStatus: 'FAILED_PRECONDITION',
    exitCode: 'Rejected',
    transient: false,
    description: 'The operation is not possible in the current state of the resource.',
  },
  'unsafe-change': {
    status: 409,
    title: 'The change has a risk that was not accepted',
    grpcStatus: 'FAILED_PRECONDITION',
    exitCode: 'Rejected',
    transient: false,
    description:
      'Another deployment calls the one that you want to delete. Change that one first, or accept the risk.',
  },
  'refused-by-kubernetes': {
    status: 409,
    title: 'Kubernetes has rejected the request',
    grpcStatus: 'FAILED_PRECONDITION',
    exitCode: 'Rejected',
    transient: false,
    description:
      'Kubernetes has rejected the request, for example in admission, or because of a ResourceQuota. `detail` has its reason.',
  },
  'foreign-object': {
    status: 409,
    title: 'The object belongs to another tool',
    grpcStatus: 'FAILED_PRECONDITION',
    exitCode: 'Rejected',
    transient: false,
    description: 'An object with this name exists, but Windlass does not manage it.',
  },
  'identifier-taken': {
    status: 409,
    title: 'The identifier is taken',
    grpcStatus: 'ALREADY_EXISTS',
    exitCode: 'Rejected',
    transient: false,
    description:
      'Identifiers are unique among all users. Choose another one, or use the form name.namespace.',
  },
  'deletion-in-progress': {
    status: 409,
    title: 'The resource is deleted or being deleted',
    grpcStatus: 'FAILED_PRECONDITION',
    exitCode: 'Rejected',
    transient: false,
    description: 'The resource was deleted, or is being deleted. It accepts no other changes.',
  },
  'queue-full': {
    status: 409,
    title: 'Too many pending changes',
    grpcStatus: 'RESOURCE_EXHAUSTED',
    exitCode: 'TryAgain',
    transient: true,
    description:
      'This resource has too many pending changes. Retry after the time in `Retry-After`.',
  },
  'preview-closed': {
    status: 410,
    title: 'The preview is closed',
    grpcStatus: 'FAILED_PRECONDITION',
    exitCode: 'Rejected',
    transient: false,
    description:
      'The preview in `X-Preview-ID` was closed, has expired, or is not yours. Nothing was changed outside of it.',
  },
  'version-mismatch': {
    status: 412,
    title: 'The resource has changed',
    grpcStatus: 'ABORTED',
    exitCode: 'Rejected',
    transient: false,
    description:
      'The resource has changed, so `If-Match` does not match. Read it again before you retry.',
  },
  'body-too-large': {
    status: 413,
    title: 'The body is too large',
    grpcStatus: 'INVALID_ARGUMENT',
    exitCode: 'Usage',
    transient: false,
    description: 'The body is longer than the limit in `errors`, in bytes.',
  },
  'uri-too-long': {
    status: 414,
    title: 'The URL is too long',
    grpcStatus: 'INVALID_ARGUMENT',
    exitCode: 'Usage',
    transient: false,
    description: 'The path with the query, or one path parameter, is too long.',
  },
  'unsupported-media-type': {
    status: 415,
    title: 'The media type is not supported',
    grpcStatus: 'INVALID_ARGUMENT',
    exitCode: 'Usage',
    transient: false,
    description: 'The body must be `application/json` in UTF-8, without a content encoding.',
  },
  'expectation-failed': {
    status: 417,
    title: 'The expectation is not supported',
    grpcStatus: 'INVALID_ARGUMENT',
    exitCode: 'Usage',
    transient: false,
    description: '`Expect` only supports `100-continue`.',
  },
  'idempotency-payload-mismatch': {
    status: 422,
    title: 'The request ID was used with a different payload',
    grpcStatus: 'FAILED_PRECONDITION',
    exitCode: 'Usage',
    transient: false,
    description:
      'This `X-Request-ID` or `Idempotency-Key` was used before with a different payload. Use a new ID for a new request.',
  },
  'policy-violation': {
    status: 422,
    title: 'Policy violation',
    grpcStatus: 'FAILED_PRECONDITION',
    exitCode: 'Rejected',
    transient: false,
    description:
      "The spec violates the operator's policy for namespaces, images, Secrets, metadata, Services or Pod Security. `errors` has each field and rule.",
  },
  'rate-limited': {
    status: 429,
    title: 'Too many requests',
    grpcStatus: 'RESOURCE_EXHAUSTED',
    exitCode: 'TryAgain',
    transient: true,
    description:
      'The user or the IP address has exceeded the rate limit, or the team has used its share of the server. Retry after the time in `Retry-After`.',
  },
  'headers-too-large': {
    status: 431,
    title: 'The headers are too large',
    grpcStatus: 'INVALID_ARGUMENT',
    exitCode: 'Usage',
    transient: false,
    description:
      'The headers and the request line together are too long, usually because a token has too many groups.',
  },
  internal: {
    status: 500,
    title: 'Internal error',
    grpcStatus: 'INTERNAL',
    exitCode: 'Failure',
    transient: false,
    description: 'Windlass hit a bug. The server log has the details.',
  },
  unavailable: {
    status: 503,
    title: 'Temporarily unavailable',
    grpcStatus: 'UNAVAILABLE',
    exitCode: 'TryAgain',
    transient: true,
    description:
      'The process is overloaded or shutting down, or cannot reach a dependency. Retry after the time in `Retry-After`.',
  },
  deadline: {
    status: 504,
    title: 'Timed out',
    grpcStatus: 'DEADLINE_EXCEEDED',
    exitCode: 'TryAgain',
    transient: true,
    description:
      'A dependency timed out. The request may have succeeded: retry with the same request ID.',
  },
} as const satisfies Record<string, ErrorEntry>;

export type ErrorCode = keyof typeof errorRegistry;

/** The entry of a code, with the general type. */
export function getErrorEntry(code: ErrorCode): ErrorEntry {
  return errorRegistry[code];
}
