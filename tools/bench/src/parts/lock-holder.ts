/** Many held locks: load/lock-holder.ts as a process. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { resolve } from 'node:path';

const holderProgram = resolve(import.meta.dirname, '../load/lock-holder.ts');
const takenDeadlineMs = 300_000;

export type LockHolder = {
  readonly tookMs: number;
  /** Does nothing if the holder has already exited. */
  readonly kill: () => Promise<void>;
};

/** Resolves when all locks are held. */
export async function takeLocks(
  addresses: readonly string[],
  count: number,
  { global = false, ttlMs }: { readonly global?: boolean; readonly ttlMs: number },
): Promise<LockHolder> {
  const beganMs = performance.now();
  const child = spawn(
    process.execPath,
    [
      holderProgram,
      `--endpoints=${addresses.join(',')}`,
      `--locks=${count}`,
      `--ttl-ms=${ttlMs}`,
      ...(global ? ['--global'] : []),
    ],
    { stdio: ['ignore', 'pipe', 'inherit'] },
  );
  const exited = once(child, 'exit');
  const signal = AbortSignal.timeout(takenDeadlineMs);
  try {
    await Promise.race([
      once(child.stdout, 'data', { signal }),
      exited.then(([code]) => {
        throw new Error(`the process that holds the locks exited with code ${code}`);
      }),
    ]);
  } catch (error) {
    child.kill('SIGKILL');
    throw error;
  }
  return {
    tookMs: performance.now() - beganMs,
    kill: async () => {
      child.kill('SIGKILL');
      await exited;
    },
  };
}
