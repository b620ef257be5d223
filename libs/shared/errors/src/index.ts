/** The registry of errors, and their conversion. Read next: registry.ts, windlass-error.ts. */

export { ExitCode } from './exit-codes.ts';
export { getErrorCode, problemMediaType, toExitCode, toGrpcStatus, toProblem } from './problem.ts';
export { type ErrorCode, type ErrorEntry, errorRegistry, getErrorEntry } from './registry.ts';
export { isTransient } from './transient.ts';
export { type FieldProblem, WindlassError } from './windlass-error.ts';
