/** Starts the supervisor of a stack. Read next: ../supervisor/main.ts. */
import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { required } from '@windlass/base';
import { identify } from '@windlass/testkit';
import { stackMarker } from '../processes/marker.ts';
import { getLogFile, repositoryDir, type StackFolder } from '../state/folder.ts';
import { planVariable, type StackPlan } from '../state/plan.ts';
import { runningState } from '../state/stack.ts';
import { supervisorName } from '../supervisor/log-files.ts';

const pollMs = 50;

/** Resolves when it has written its state, has exited, or has missed the plan's deadline. */
export async function startSupervisor(folder: StackFolder, plan: StackPlan): Promise<void> {
  const pid = await launch(folder, plan);
  const until = performance.now() + plan.readyDeadlineMs;
  while (runningState(folder) === null && identify(pid) !== null && performance.now() < until)
    await sleep(pollMs);
}

/**
 * It gets its own session, and no parent process. So it keeps running when the terminal closes, and
 * gets no Ctrl-C. It also survives programs that kill all their descendants, such as Nx.
 *
 * @returns its process ID
 */
async function launch(folder: StackFolder, plan: StackPlan): Promise<number> {
  const log = openSync(getLogFile(folder, supervisorName), 'a', 0o600);
  const main = join('tools', 'stack', 'src', 'supervisor', 'main.ts');
  const shell = spawn('/bin/sh', ['-c', '"$0" "$@" >&2 & echo $!', process.execPath, main], {
    cwd: repositoryDir,
    detached: true,
    stdio: ['ignore', 'pipe', log],
    env: {
      ...process.env,
      // SIGUSR1 would open a debugger, which every user of the machine can reach.
      NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --disable-sigusr1`,
      STACK: folder.stack,
      [planVariable]: JSON.stringify(plan),
      [stackMarker]: folder.path,
    },
  });
  closeSync(log);
  return Number(await text(required(shell.stdout, "the shell's output")));
}
