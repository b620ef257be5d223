/**
 * Decides which errors of PostgreSQL and `pg` are transient. These become `unavailable`, with the
 * original error as the cause. So do the problems that an admin must fix (problems.ts): they are
 * outages too. All others stay as they are.
 */
import { isDriverAdapterError } from '@prisma/driver-adapter-utils';
import { isTransient, WindlassError } from '@windlass/errors';
import { findProblem } from './problems.ts';

/** SQLSTATEs (PostgreSQL, appendix A) of transient errors. Two letters stand for a whole class. */
const transientStates: ReadonlySet<string> = new Set([
  '08', // connection exceptions
  '53', // no disk space, memory or connection left
  '57014', // statement_timeout
  '57P01', // the server is shutting down
  '57P02', // the server crashed
  '57P03', // the server is starting
  '57P05', // idle_session_timeout
  '25006', // a standby: the failover isn't finished
  '25P03', // idle_in_transaction_session_timeout
  '25P04', // transaction_timeout
  '40001', // serialization failure
  '40P01', // deadlock
  '55P03', // lock_timeout
  '58030', // I/O error of the server
]);

/** At login, this means that the database accepts no connections. In a statement, it's a bug. */
const notAcceptingState = '55000';

/** Messages of `pg` and its pool that have no code. */
const transientMessages: readonly RegExp[] = [
  /^timeout exceeded when trying to connect$/,
  /^timeout expired$/,
  /^Query read timeout$/,
  /^Connection terminated/,
  /^Client has encountered a connection error and is not queryable$/,
  /^Client was closed and is not queryable$/,
  // This process is stopping.
  /^Cannot use a pool after calling end on the pool$/,
];

const transientPrismaCodes: ReadonlySet<unknown> = new Set([
  'P2028', // a transaction has timed out, for example while the process was paused
  'DatabaseNotReachable',
  'ConnectionClosed',
  'SocketTimeout',
  'TlsConnectionError',
]);

/** Text that PostgreSQL can't store: an invalid encoding, a NUL, an unpaired surrogate. */
const unstorableStates: ReadonlySet<string> = new Set(['22021', '22P05']);

/** Rebuilds the error of `pg` from Prisma's. Without a response, the code is the adapter's kind. */
function unwrap(error: unknown): unknown {
  const inner: unknown = Object(error).meta?.driverAdapterError ?? error;
  if (!(inner instanceof Error) || !isDriverAdapterError(inner)) return error;
  const { kind, originalCode = kind, originalMessage = inner.message } = inner.cause;
  return Object.assign(new Error(originalMessage), inner.cause, { code: originalCode });
}

/** The SQLSTATE of an error from `pg` or Prisma. Null if there is none. */
export function getSqlState(thrown: unknown): string | null {
  const error = unwrap(thrown);
  if (!(error instanceof Error)) return null;
  const code: unknown = 'code' in error ? error.code : null;
  return typeof code === 'string' && /^[0-9A-Z]{5}$/.test(code) && !/^P\d{4}$/.test(code)
    ? code
    : null;
}

/** The error to throw: `unavailable` with the cause if it is transient, else the same error. */
export function convertError(thrown: unknown): unknown {
  const error = unwrap(thrown);
  if (error instanceof WindlassError || !(error instanceof Error)) return error;
  const state = getSqlState(error);
  if (state !== null && unstorableStates.has(state)) return createUnstorableTextError(error);
  const problem = findProblem(error);
  if (problem === null && !isTransientError(error, state)) return error;
  return toUnavailable(problem ?? 'PostgreSQL is unreachable or busy', error);
}

export function toUnavailable(detail: string, cause?: unknown): WindlassError {
  return new WindlassError('unavailable', detail, { cause, retryAfterMs });
}

/** A restart of PostgreSQL takes about this long. */
const retryAfterMs = 1_000;

/** For text from a caller that no column can store. */
export function createUnstorableTextError(cause?: unknown): WindlassError {
  return new WindlassError(
    'validation-failed',
    'Text must not contain NUL characters or unpaired surrogates.',
    cause === undefined ? {} : { cause },
  );
}

function isTransientError(error: Error, state: string | null): boolean {
  if (state === notAcceptingState) return !('severity' in error && error.severity === 'ERROR');
  if (state !== null) return transientStates.has(state) || transientStates.has(state.slice(0, 2));
  if (isTransient(error)) return true;
  if (transientMessages.some((form) => form.test(error.message))) return true;
  return 'code' in error && transientPrismaCodes.has(error.code);
}
