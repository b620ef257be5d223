/** The token that the client sends with each call and stream. */
import { readFileSync } from 'node:fs';
import { fail, getErrorMessage, ok, type Result } from '@windlass/base';
import { LockError } from './lock-error.ts';
import { tokenFileCacheMs } from './session/limits.ts';

export type TokenOptions = {
  /** Sent as `authorization: Bearer …`. */
  readonly token?: string;
  /** Instead of `token`: a file that contains it. The client follows changes of the file. */
  readonly tokenFile?: string;
};

/** grpc-js throws for other characters in metadata, and may do so in a timer. */
const printable = /^[ -~]*$/;
const notPrintable = 'must be one line of printable ASCII characters';

/**
 * Returns a function that gets the current token, and never throws.
 *
 * @throws LockError Invalid
 */
export function followToken({ token, tokenFile }: TokenOptions): () => string | undefined {
  if (tokenFile === undefined) {
    if (!printable.test(token ?? '')) throw new LockError('Invalid', `token: ${notPrintable}`);
    return () => token;
  }
  if (token !== undefined) throw new LockError('Invalid', 'tokenFile: not allowed with token');
  const first = readToken(tokenFile);
  if (!first.ok) throw new LockError('Invalid', `tokenFile: ${first.error}`);
  let current = first.value;
  let readMs = performance.now();
  return () => {
    if (performance.now() - readMs < tokenFileCacheMs) return current;
    readMs = performance.now();
    const next = readToken(tokenFile);
    // The file may be in the middle of an update. The nodes decide if the old token still works.
    if (next.ok) current = next.value;
    return current;
  };
}

function readToken(path: string): Result<string, string> {
  try {
    const token = readFileSync(path, 'utf8').trim();
    if (token === '') return fail(`${path} is empty`);
    return printable.test(token) ? ok(token) : fail(`${path} ${notPrintable}`);
  } catch (error) {
    return fail(`cannot read ${path}: ${getErrorMessage(error)}`);
  }
}
