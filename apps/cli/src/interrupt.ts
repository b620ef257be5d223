/** The exit code that shells report for SIGINT. */
export const INTERRUPTED = 130;
/** The exit code that shells report for SIGTERM. */
export const TERMINATED = 143;

/**
 * After Ctrl+C, a shell only stops its script if the command was killed by the signal. So this
 * replaces the exit code 130 with the signal.
 */
export function exitWithSigint(): void {
  process.once('exit', (code) => {
    if (code === INTERRUPTED) process.removeAllListeners('SIGINT').kill(process.pid, 'SIGINT');
  });
}
