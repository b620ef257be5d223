/** Decides which errors are transient, and so worth a retry. */
import { getErrorEntry } from './registry.ts';
import { WindlassError } from './windlass-error.ts';

/** Codes of Node and undici for connections that failed because of the network or the peer. */
const transientSystemCodes: ReadonlySet<string> = new Set([
  'EAI_AGAIN',
  'ECONNABORTED',
  'ECONNREFUSED',
  'ECONNRESET',
  'EHOSTDOWN',
  'EHOSTUNREACH',
  'ENETDOWN',
  'ENETRESET',
  'ENETUNREACH',
  'ENOTFOUND',
  'EPIPE',
  'ETIMEDOUT',
  'ERR_SOCKET_CONNECTION_TIMEOUT',
  'UND_ERR_BODY_TIMEOUT',
  'UND_ERR_CONNECT_TIMEOUT',
  'UND_ERR_HEADERS_TIMEOUT',
  'UND_ERR_SOCKET',
]);

/** Maximum depth for following causes. Deeper chains are loops. */
const causeDepthMax = 8;

/**
 * True for errors that may go away on their own: network errors, timeouts, and the codes that the
 * registry marks as transient. For a WindlassError, only its own code counts. Other errors are
 * checked first, and then their causes.
 */
export function isTransient(error: unknown): boolean {
  return isTransientAt(error, 0);
}

function isTransientAt(error: unknown, depth: number): boolean {
  if (depth >= causeDepthMax || !(error instanceof Error)) return false;
  if (error instanceof WindlassError) return getErrorEntry(error.code).transient;
  if (error.name === 'TimeoutError') return true;
  const code: unknown = 'code' in error ? error.code : undefined;
  if (typeof code === 'string' && transientSystemCodes.has(code)) return true;
  if (error instanceof AggregateError) {
    const errors: readonly unknown[] = error.errors;
    return errors.length > 0 && errors.every((inner) => isTransientAt(inner, depth + 1));
  }
  return isTransientAt(error.cause, depth + 1);
}
