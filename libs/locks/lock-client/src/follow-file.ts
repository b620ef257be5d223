/** Files that the kubelet replaces while the client runs: the token and the CA. */
import { readFileSync } from 'node:fs';
import { fail, getErrorMessage, ok, type Result } from '@windlass/base';
import { LockError } from './lock-error.ts';
import { fileCacheMs } from './session/limits.ts';

/** Returns what is wrong with the content of a file, or null. */
type Check = (text: string) => string | null;

/**
 * Returns a function that gets the file's last valid content, and never throws.
 *
 * @param name of the option, for the error
 * @throws LockError Invalid
 */
export function followFile(name: string, path: string, check: Check): () => string {
  let current = requireFile(name, path, check);
  let readMs = performance.now();
  return () => {
    if (performance.now() - readMs < fileCacheMs) return current;
    readMs = performance.now();
    const next = readChecked(path, check);
    // The file may be in the middle of an update, and the old content may still work.
    if (next.ok) current = next.value;
    return current;
  };
}

/** @throws LockError Invalid */
export function requireFile(name: string, path: string, check: Check): string {
  const content = readChecked(path, check);
  if (!content.ok) throw new LockError('Invalid', `${name}: ${content.error}`);
  return content.value;
}

export function checkPem(text: string): string | null {
  return text.includes('-----END ') ? null : 'must be a PEM file';
}

function readChecked(path: string, check: Check): Result<string, string> {
  try {
    const text = readFileSync(path, 'utf8').trim();
    const problem = text === '' ? 'is empty' : check(text);
    return problem === null ? ok(text) : fail(`${path} ${problem}`);
  } catch (error) {
    return fail(`cannot read ${path}: ${getErrorMessage(error)}`);
  }
}
