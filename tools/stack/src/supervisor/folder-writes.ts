/**
 * Writes into the stack's folder. The user may have deleted the folder of a running stack, or the
 * disk may be full. The supervisor must not stop because of this: the components may recover on
 * their own.
 */

import { errorCode } from '@windlass/testkit';
import { makeStackFolder, type StackFolder } from '../state/folder.ts';

/** The disk is full, or this user's quota is used up. */
const fullCodes: ReadonlySet<string | null> = new Set(['ENOSPC', 'EDQUOT']);

/** @returns false if there was no space: nothing was written, or only a part */
export function writeInto(folder: StackFolder, attempt: () => void): boolean {
  try {
    attempt();
  } catch (error) {
    const code = errorCode(error);
    if (fullCodes.has(code)) return false;
    if (code !== 'ENOENT') throw error;
    makeStackFolder(folder);
    attempt();
  }
  return true;
}
