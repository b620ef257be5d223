/** The error of a failed command: a message for people, and a code for programs. */
import { ApiProblem, ApiUnreachable, type ProblemField, type Schemas } from '@windlass/api-client';
import type { ExitCode } from '@windlass/errors';
import { toExitCode } from './exit-codes.ts';
import { type Endpoint, formatSteps } from './text/next-steps.ts';

type ExternalCause = Schemas['Diagnosis']['externalCause'];

type FailureDetails = {
  readonly errors?: readonly ProblemField[];
  /** Further lines, such as what to do next. */
  readonly notes?: readonly string[];
  /** Set if the change was applied, but its pods don't work: the notes that say why. */
  readonly podCauses?: readonly string[] | null;
  /** Set if the diagnosis of these pods says that a rollback is unlikely to help. */
  readonly externalCause?: ExternalCause;
  /** Those of further documents. */
  readonly others?: readonly Failure[];
};

export class Failure extends Error {
  readonly code: string;
  readonly errors: readonly ProblemField[];
  readonly notes: readonly string[];
  readonly podCauses: readonly string[] | null;
  readonly externalCause: ExternalCause;
  readonly others: readonly Failure[];

  constructor(code: string, detail: string, details: FailureDetails = {}) {
    super(detail);
    this.code = code;
    this.errors = details.errors ?? [];
    this.notes = details.notes ?? [];
    this.podCauses = details.podCauses ?? null;
    this.externalCause = details.externalCause;
    this.others = details.others ?? [];
  }

  get exitCode(): ExitCode {
    return toExitCode(this.code);
  }

  /** Prefixes the message with a location, such as a file name. */
  at(location: string): Failure {
    return new Failure(this.code, `${location}: ${this.message}`, this);
  }
}

/** More would bury the first, and usually have the same cause. */
export const FAILURES_MAX = 10;

/** One failure with the exit code of the first. Null if there are none. */
export function combineFailures([first, ...rest]: readonly Failure[]): Failure | null {
  if (first === undefined) return null;
  const { code, message, errors, notes, others } = first;
  const later = rest.flatMap((each) => [each, ...each.others]);
  return new Failure(code, message, { errors, notes, others: [...others, ...later] });
}

export function throwIfAny(failures: readonly Failure[]): void {
  const combined = combineFailures(failures);
  if (combined !== null) throw combined;
}

export function isProblem(error: unknown, code: string): error is ApiProblem {
  return error instanceof ApiProblem && error.code === code;
}

/** Null if the API returns `not-found`. */
export async function orNull<Value>(call: Promise<Value>): Promise<Value | null> {
  try {
    return await call;
  } catch (error) {
    if (isProblem(error, 'not-found')) return null;
    throw error;
  }
}

/** The message of the innermost cause: fetch itself only says "fetch failed". */
export function getRootMessage(error: unknown): string {
  if (error instanceof AggregateError) return getRootMessage(error.errors[0]);
  if (!(error instanceof Error)) return String(error);
  return error.cause instanceof Error ? getRootMessage(error.cause) : error.message;
}

/** The API's URL, and hints for connection errors (`address`) and for 401s (`login`). */
export type Advice = {
  readonly url: string;
  readonly address: string;
  readonly login: string;
  /** For the commands in an error's next steps. There is none during a login. */
  readonly endpoint?: Endpoint;
};

export function toFailure(error: unknown, advice: Advice | null): Failure {
  if (error instanceof Failure) return error;
  if (advice !== null && error instanceof ApiUnreachable) {
    const isSlow = error.cause instanceof Error && error.cause.name === 'AbortError';
    const text = isSlow
      ? `Timed out waiting for the API at ${advice.url}.`
      : `Unable to connect to the API at ${advice.url}: ${getRootMessage(error)}.`;
    const causes = 'If the URL is correct, the API is down, busy, or unreachable from here.';
    return new Failure('unreachable', text, { notes: [advice.address, causes] });
  }
  if (advice !== null && error instanceof ApiProblem) return problemToFailure(error, advice);
  // The bodies of responses aren't validated, so a missing field only shows when it is used.
  if (advice !== null && error instanceof TypeError) {
    const text = `Unexpected response from ${advice.url}: ${getRootMessage(error)}`;
    const notes = [
      advice.address,
      'If the URL is correct and the API has the same version, please report this bug.',
    ];
    return new Failure('unexpected-answer', text, { notes });
  }
  return new Failure('internal', `Internal error, please report it: ${getRootMessage(error)}`);
}

function problemToFailure(problem: ApiProblem, advice: Advice): Failure {
  const { status, code, detail, errors, next } = problem;
  if (code !== 'unexpected-answer') {
    const { url, endpoint = { url, context: null } } = advice;
    const notes = status === 401 ? [advice.login] : formatSteps(next, endpoint);
    return new Failure(code, detail, { errors, notes });
  }
  const text = `The response from ${advice.url} (HTTP ${status}) did not come from the Windlass API.`;
  if (status === 401 || status === 403) {
    const proxy =
      "A proxy has denied the request. If a new login doesn't help, ask an admin to let it accept your token's issuer and audience.";
    return new Failure('unauthenticated', text, { notes: [advice.login, proxy] });
  }
  if (status < 400) {
    const what = status < 300 ? 'It may be a login page.' : detail;
    return new Failure(code, `${text} ${what}`, { notes: [advice.address, advice.login] });
  }
  if ([502, 503, 504].includes(status)) {
    const proxy =
      "A proxy sends this if it gets no response from the API. Try again, or ask an admin to check the API's pods.";
    return new Failure('unreachable', text, { notes: [proxy, advice.address] });
  }
  const isTransient = status >= 500 || status === 429;
  return new Failure(isTransient ? 'unreachable' : code, text, { notes: [advice.address] });
}
