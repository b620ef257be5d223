/**
 * Decides which errors of PostgreSQL, `pg` and Prisma are passing, which means temporary. These
 * become `unavailable`, with the original error as the cause. So do the problems that an admin must
 * fix (problems.ts): they are outages too. All others stay as they are.
 */
import { isPassing, WindlassError } from '@windlass/errors';
import { findProblem } from './problems.ts';

/** SQLSTATEs (PostgreSQL, appendix A) of temporary errors. Two letters stand for a whole class. */
const passingStates: ReadonlySet<string> = new Set([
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

/** At a login: the database doesn't accept connections. For a statement, it means a bug. */
const refusedState = '55000';

/** Messages of `pg` and its pool that have no code. */
const passingMessages: readonly RegExp[] = [
  /^timeout exceeded when trying to connect$/,
  /^timeout expired$/,
  /^Query read timeout$/,
  /^Connection terminated/,
  /^Client has encountered a connection error and is not queryable$/,
  /^Client was closed and is not queryable$/,
  // This process is stopping.
  /^Cannot use a pool after calling end on the pool$/,
];

/** Prisma's codes: unreachable, timed out, closed, pool timeout, no transaction available. */
const passingPrismaCodes: ReadonlySet<string> = new Set([
  'P1001',
  'P1002',
  'P1008',
  'P1017',
  'P2024',
  'P2028',
  'P2034',
  'P2037',
]);

/** Text that PostgreSQL can't store: an invalid encoding, a NUL, an unpaired surrogate. */
const unstorableStates: ReadonlySet<string> = new Set(['22021', '22P05']);

/** The SQLSTATE of an error from `pg`, or of one that Prisma wrapped. Null if there is none. */
export function sqlStateOf(error: unknown): string | null {
  if (!(error instanceof Error)) return null;
  const wrapped = driverError(error);
  if (wrapped?.originalCode !== undefined) return wrapped.originalCode;
  const code: unknown = 'code' in error ? error.code : null;
  return typeof code === 'string' && /^[0-9A-Z]{5}$/.test(code) && !/^P\d{4}$/.test(code)
    ? code
    : null;
}

/** The error to throw: `unavailable` with the cause if it is temporary, else the same error. */
export function passingError(error: unknown): unknown {
  if (error instanceof WindlassError || !(error instanceof Error)) return error;
  const state = sqlStateOf(error);
  if (state !== null && unstorableStates.has(state)) return unstorableText(error);
  const problem = findProblem(error);
  if (problem === null && !isPassingError(error, state)) return error;
  return toUnavailable(problem ?? 'PostgreSQL is unreachable or busy', error);
}

export function toUnavailable(detail: string, cause?: unknown): WindlassError {
  return new WindlassError('unavailable', detail, { cause, retryAfterMs });
}

/** A restart of PostgreSQL takes about this long. */
const retryAfterMs = 1_000;

/** For text from a caller that no column can store. */
export function unstorableText(cause?: unknown): WindlassError {
  return new WindlassError(
    'validation-failed',
    'text must not contain NUL characters or unpaired surrogates',
    cause === undefined ? {} : { cause },
  );
}

function isPassingError(error: Error, state: string | null): boolean {
  if (state === refusedState) return 'severity' in error && error.severity === 'FATAL';
  if (state !== null) return passingStates.has(state) || passingStates.has(state.slice(0, 2));
  if (isPassing(error)) return true;
  if (passingMessages.some((form) => form.test(error.message))) return true;
  const code: unknown = 'code' in error ? error.code : null;
  if (typeof code === 'string' && passingPrismaCodes.has(code)) return true;
  const kind = driverError(error)?.kind;
  return kind !== undefined && passingKinds.has(kind);
}

/** Prisma's adapter sorts errors into kinds. These mean that the connection failed. */
const passingKinds: ReadonlySet<string> = new Set([
  'DatabaseNotReachable',
  'ConnectionClosed',
  'SocketTimeout',
  'TooManyConnections',
  'TransactionWriteConflict',
]);

type DriverError = { readonly kind?: string; readonly originalCode?: string };

/** `error.meta.driverAdapterError.cause` of Prisma's errors, or `cause` of the adapter's error. */
function driverError(error: Error): DriverError | null {
  const meta: unknown = 'meta' in error ? error.meta : null;
  const adapterError =
    typeof meta === 'object' && meta !== null && 'driverAdapterError' in meta
      ? meta.driverAdapterError
      : error;
  if (!(adapterError instanceof Error) || adapterError.name !== 'DriverAdapterError') return null;
  const cause: unknown = adapterError.cause;
  return typeof cause === 'object' && cause !== null ? cause : null;
}
