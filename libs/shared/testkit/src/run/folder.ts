/** Folders that are deleted with their process. */
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { holdFolder, releaseFolder } from '../servers/keeper.ts';

export type TemporaryFolder = { readonly path: string; readonly remove: () => void };

/** Creates a folder. It is deleted by `remove`, or at the latest when this process exits. */
export function temporaryFolder(): TemporaryFolder {
  const path = mkdtempSync(join(tmpdir(), 'windlass-test-'));
  // If the tests run as root, PostgreSQL runs as another user, who must be able to open the folder.
  chmodSync(path, 0o755);
  holdFolder(path);
  const remove = () => {
    rmSync(path, { recursive: true, force: true });
    releaseFolder(path);
  };
  return { path, remove };
}
