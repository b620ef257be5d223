/** The token that the client sends with each call and stream. */
import { followFile } from './follow-file.ts';
import { LockError } from './lock-error.ts';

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
  return followFile('tokenFile', tokenFile, (text) => (printable.test(text) ? null : notPrintable));
}
