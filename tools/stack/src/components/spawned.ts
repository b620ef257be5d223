/** A component that is a child process of the supervisor: an app, or the migrations. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { identify, stopProcess } from '@windlass/testkit';
import { describeExit, type Exit, type Instance } from '../supervisor/component.ts';

export type SpawnOptions = {
  readonly command: string;
  readonly args: readonly string[];
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  /**
   * The output is appended to this file. The process writes to it directly, so it doesn't depend on
   * the supervisor.
   */
  readonly logFile: string;
  /** Time between SIGTERM and SIGKILL, in milliseconds. */
  readonly graceMs: number;
};

/** Starts the program. Rejects if it can't be executed. */
export async function spawnInstance(options: SpawnOptions): Promise<Instance> {
  const log = openSync(options.logFile, 'a', 0o600);
  try {
    const child = spawn(options.command, options.args, {
      cwd: options.cwd,
      env: options.env,
      stdio: ['ignore', log, log],
      // A separate process group, so that it gets no Ctrl-C from a terminal.
      detached: true,
    });
    const exited = new Promise<Exit>((resolve) => {
      child.once('exit', (code, signal) =>
        resolve({ clean: code === 0, reason: describeExit(code, signal) }),
      );
    });
    await once(child, 'spawn');
    // Null if it has already exited.
    const identity = identify(child.pid ?? 0);
    return {
      process: identity,
      exited,
      stop: async () => {
        if (identity !== null) await stopProcess(identity, { graceMs: options.graceMs });
        await exited;
      },
    };
  } finally {
    closeSync(log);
  }
}
