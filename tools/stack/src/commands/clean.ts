/**
 * `make clean`: stops the stack, and deletes everything it stored: data, logs, ports, credentials.
 */
import { rmSync } from 'node:fs';
import { relative } from 'node:path';
import { printSuccess } from '../print.ts';
import { repositoryDir, type StackFolder } from '../state/folder.ts';
import { stop } from './stop.ts';

export async function clean(folder: StackFolder): Promise<number> {
  const exitCode = await stop(folder);
  if (exitCode !== 0) return exitCode;
  rmSync(folder.path, { recursive: true, force: true });
  printSuccess(`Removed ${relative(repositoryDir, folder.path)}`);
  return 0;
}
