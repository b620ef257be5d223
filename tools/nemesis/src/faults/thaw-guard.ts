/**
 * Resumes paused processes even if the nemesis is killed. A shell waits for the longest time of a
 * freeze, in a separate session, so that Ctrl-C doesn't stop it. SIGCONT has no effect on running
 * processes.
 */
import { spawn } from 'node:child_process';

/** Extra time for the nemesis before the guard acts. */
const marginMs = 3_000;

export type ThawGuard = { readonly dismiss: () => void };

export function startThawGuard(pids: readonly number[], longestMs: number): ThawGuard {
  const seconds = Math.ceil((longestMs + marginMs) / 1_000);
  const script = `sleep "$1"; shift; kill -CONT "$@" 2>/dev/null`;
  const child = spawn('sh', ['-c', script, 'thaw-guard', String(seconds), ...pids.map(String)], {
    detached: true,
    stdio: 'ignore',
  });
  let hasExited = false;
  child.once('exit', () => {
    hasExited = true;
  });
  child.unref();
  return {
    dismiss: () => {
      if (hasExited || child.pid === undefined) return;
      try {
        process.kill(-child.pid, 'SIGKILL');
      } catch (error) {
        if (!(error instanceof Error && 'code' in error && error.code === 'ESRCH')) throw error;
      }
    },
  };
}
