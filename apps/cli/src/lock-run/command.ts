/** `windlass lock run KEY -- COMMAND`. */
import type { Command } from 'commander';

export function addLockRun(lock: Command): void {
  lock.command('run');
}
