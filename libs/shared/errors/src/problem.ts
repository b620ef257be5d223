/** Converts errors for callers: RFC 9457 problem documents, gRPC statuses and exit codes. */
import type { NextStep } from '@windlass/diagnosis';
import { ExitCode } from './exit-codes.ts';
import { GrpcStatus } from './grpc.ts';
import { type ErrorCode, getErrorEntry } from './registry.ts';
import { type FieldProblem, WindlassError } from './windlass-error.ts';

export const problemMediaType = 'application/problem+json';

const problemTypeBase = 'https://windlass.dev/problems/';

/** RFC 9457, section 3. `code`, `errors`, `next` and the members of `extra` are extensions. */
export type ProblemDocument = {
  readonly type: string;
  readonly title: string;
  readonly status: number;
  readonly detail: string;
  /** The path of the failed request, without the query. */
  readonly instance: string;
  readonly code: ErrorCode;
  readonly errors: readonly FieldProblem[];
  /** Omitted if there are none. */
  readonly next?: readonly NextStep[];
};

/**
 * The problem document of an error. Errors other than WindlassError become `internal`. The message
 * of an internal error is never included, because it may contain anything.
 *
 * @param instance the path of the request, without its query (which may contain secrets)
 */
export function toProblem(
  error: unknown,
  instance: string,
): ProblemDocument & Readonly<Record<string, unknown>> {
  const known = error instanceof WindlassError && error.code !== 'internal' ? error : null;
  const code = known?.code ?? 'internal';
  const next = known?.next ?? [];
  const { title, status } = getErrorEntry(code);
  return {
    ...known?.extra,
    type: `${problemTypeBase}${code}`,
    title,
    status,
    detail: known?.detail ?? 'Internal server error. See the server log for details.',
    instance,
    code,
    errors: known?.fields ?? [],
    ...(next.length > 0 && { next }),
  };
}

/** The gRPC status of an error, from its code; INTERNAL for unknown errors. */
export function toGrpcStatus(error: unknown): GrpcStatus {
  return GrpcStatus[getErrorEntry(getErrorCode(error)).grpcStatus];
}

/** The exit code of a command that fails with this error: 1 to 4, see ExitCode. */
export function toExitCode(error: unknown): ExitCode {
  return ExitCode[getErrorEntry(getErrorCode(error)).exitCode];
}

/** The code of an error; `internal` for unknown errors. */
export function getErrorCode(error: unknown): ErrorCode {
  return error instanceof WindlassError ? error.code : 'internal';
}
