/** Makes the machine as busy as a build does: some processes compute, others write to the disk. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { required } from '@windlass/base';

/** Number of processes of each kind, per processor. */
const loopsPerProcessor = 2;

const computing = 'while :; do :; done';
const writing = 'while :; do dd if=/dev/zero of="$0" bs=1M count=100 conv=fsync; done';

/**
 * @param folder on the disk that should be busy
 * @returns a function that kills the processes
 */
export function makeBusy(folder: string): () => Promise<void> {
  const count = loopsPerProcessor * availableParallelism();
  const loops = Array.from({ length: count }, (_, at) => [
    startLoop(computing, ''),
    startLoop(writing, join(folder, `busy-${at}`)),
  ]).flat();
  return async () => void (await Promise.all(loops.map(killLoop)));
}

/** Starts a process group, so that child processes are killed with the loop. */
function startLoop(script: string, file: string): ChildProcess {
  return spawn('sh', ['-c', script, file], { stdio: 'ignore', detached: true });
}

async function killLoop(loop: ChildProcess): Promise<void> {
  const exited = once(loop, 'exit');
  process.kill(-required(loop.pid, 'the process id of a loop'), 'SIGKILL');
  await exited;
}
