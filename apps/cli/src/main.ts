/** The command `windlass`. */
import { Command } from 'commander';
import { addLockRun } from './lock-run/command.ts';

const program = new Command('windlass');
addLockRun(program.command('lock'));
await program.parseAsync();
