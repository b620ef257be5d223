/** Until the first release, stored formats may change together with the baseline migration. */

import { existsSync, globSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeCommand } from '../print.ts';
import { repositoryDir, type StackFolder } from '../state/folder.ts';
import { CommandFailure } from './failure.ts';

/** A stack without data gets the current baseline. @throws CommandFailure if it has another */
export function checkBaseline(folder: StackFolder): void {
  const pattern = 'libs/shared/postgres/prisma/migrations/*_baseline/migration.sql';
  const current = readFileSync(join(repositoryDir, ...globSync(pattern, { cwd: repositoryDir })));
  const copy = join(folder.path, 'baseline.sql');
  if (readdirSync(folder.data).length === 0) writeFileSync(copy, current);
  if (existsSync(copy) && readFileSync(copy).equals(current)) return;
  throw new CommandFailure(
    `This stack's data comes from another development version, and can't be upgraded. Run ${makeCommand(folder.stack, 'clean')} to delete it, or set STACK to start another stack.`,
  );
}
