/**
 * `make leader`: shows which process reconciles the databases. CLEAR=1 ends its term, so that
 * another process can become the leader.
 */
import { spawnSync } from 'node:child_process';
import { appMainFile } from '../components/apps.ts';
import { appEnvironment } from '../components/environment.ts';
import { makeCommand } from '../print.ts';
import { repositoryDir, type StackFolder } from '../state/folder.ts';
import { runningState } from '../state/stack.ts';
import { CommandFailure } from './failure.ts';
import { rejectPartialStack } from './whole-stack.ts';

export function leader(folder: StackFolder, clear: boolean): number {
  rejectPartialStack(folder, 'reconciler');
  const connections = runningState(folder)?.connections;
  if (connections === undefined) {
    const start = makeCommand(folder.stack, 'run');
    throw new CommandFailure(`The stack is not running. Start it with ${start}.`);
  }
  const environment = { base: process.env, connections, folder: folder.path, port: null };
  const { status } = spawnSync(
    process.execPath,
    [appMainFile('reconciler'), clear ? '--clear-leader' : '--leader'],
    { cwd: repositoryDir, stdio: 'inherit', env: appEnvironment(environment) },
  );
  return status ?? 1;
}
