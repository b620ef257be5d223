import type { NextStep } from '@windlass/diagnosis';
import { type ErrorCode, getErrorEntry } from './registry.ts';

/** A problem with one field of the request. */
export type FieldProblem = {
  /** Path as in the request: `spec.ports[0].containerPort`, `query.limit`, `X-Request-ID`. */
  readonly field: string;
  /** Follows the field name in the error: `must be at most 1000`. Contains no secrets. */
  readonly message: string;
  /** The limit that was exceeded, if there is one. */
  readonly limit?: number | string;
};

/** A small request can break thousands of rules, and each message can quote a long value. */
const fieldsMax = 100;
const messageLengthMax = 4_096;

function truncateProblem(problem: FieldProblem): FieldProblem {
  if (problem.message.length <= messageLengthMax) return problem;
  return { ...problem, message: `${problem.message.slice(0, messageLengthMax).toWellFormed()}…` };
}

export type WindlassErrorOptions = {
  /** Only the first 100 are kept. */
  readonly fields?: readonly FieldProblem[];
  /** What the caller can do about it. `detail` never contains a command. */
  readonly next?: readonly NextStep[] | undefined;
  readonly cause?: unknown;
  /** Sent as Retry-After, rounded up to whole seconds. */
  readonly retryAfterMs?: number;
  /** More members for the problem document. They can't replace the standard ones. */
  readonly extra?: Readonly<Record<string, unknown>>;
};

/**
 * An error with a code from the registry. Only these errors show their details to callers. `detail`
 * is sent to the caller (except for `internal`), so it must not contain secrets or names of other
 * users. Put internal information into `cause`, which is only logged.
 */
export class WindlassError extends Error {
  override readonly name = 'WindlassError';
  readonly code: ErrorCode;
  readonly fields: readonly FieldProblem[];
  readonly next: readonly NextStep[];
  readonly retryAfterMs: number | null;
  readonly extra: Readonly<Record<string, unknown>>;

  constructor(code: ErrorCode, detail: string, options: WindlassErrorOptions = {}) {
    super(detail, options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.fields = (options.fields ?? []).slice(0, fieldsMax).map(truncateProblem);
    this.next = options.next ?? [];
    this.retryAfterMs = options.retryAfterMs ?? null;
    this.extra = options.extra ?? {};
  }

  /** Describes this occurrence of the error to the caller. Same as `message`. */
  get detail(): string {
    return this.message;
  }

  /** HTTP status of the code. */
  get status(): number {
    return getErrorEntry(this.code).status;
  }
}
