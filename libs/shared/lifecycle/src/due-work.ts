/**
 * Runs work that several processes share through leases, such as one check for each namespace. The
 * caller decides what is due, and leases it. This runner limits the concurrency, keeps a task that
 * fails or hangs from delaying the others, and reports such a task to its loop. See ADR 0083.
 */
import type { Loop, Round } from './loop.ts';

export type Task = {
  /** What the task works on, such as a namespace. */
  readonly key: string;
  /**
   * Resolves with false after a failure that it has logged. It may reject, but must not throw
   * synchronously. It must return soon after the signal aborts.
   */
  readonly run: (signal: AbortSignal) => Promise<boolean>;
};

/** The tasks of this process. */
export type OwnTasks = {
  /** The keys of the tasks that are running now. */
  readonly listRunning: () => readonly string[];
  /** Whether the last task with this key has failed, and is at most `patienceMs` old. */
  readonly hasFailed: (key: string) => boolean;
};

type DueWorkOptions = {
  /** The most tasks that run at the same time. */
  readonly concurrency: number;
  /**
   * Counted from the start of a task. After this time, a task that still runs counts as hanging. A
   * task that has failed is forgotten unless it runs again, since another process may have taken over.
   */
  readonly patienceMs: number;
  /**
   * Called once per round, and yields the tasks that it has leased. It is only resumed while a slot
   * is free, so no lease runs out in a queue. If it throws, the round rejects.
   */
  readonly lease: (own: OwnTasks) => AsyncIterable<Task>;
  /** Logs the error of a task that has rejected. Not called during the shutdown. */
  readonly onError: (key: string, error: unknown) => void;
};

/** The part of a loop that does the work. */
export type DueWork = Required<Pick<Loop, 'run' | 'drain'>>;

/** The time is on the clock of `performance.now()`. */
type StartedTask = { readonly key: string; readonly startedAtMs: number };

/**
 * A round waits for free slots, but not for the tasks that it has started. It is successful if no
 * task hangs or has failed, so the idle rounds between two attempts don't hide a failure.
 */
export function createDueWork(options: DueWorkOptions): DueWork {
  const { concurrency, patienceMs, lease, onError } = options;
  const running = new Map<StartedTask, Promise<void>>();
  const failed = new Map<string, StartedTask>();
  const listRunning = () => [...running.keys()].map(({ key }) => key);

  async function runTask(task: Task, started: StartedTask, signal: AbortSignal): Promise<void> {
    const hasSucceeded = await task.run(signal).catch((error: unknown) => {
      if (!signal.aborted) onError(task.key, error);
      return false;
    });
    running.delete(started);
    if (hasSucceeded) failed.delete(task.key);
    else failed.set(task.key, started);
  }

  const run: Round = async (signal) => {
    // One time for the whole round, so that no failure is forgotten before its task can run again.
    const recentFromMs = performance.now() - patienceMs;
    const isRecent = (task?: StartedTask) => task !== undefined && task.startedAtMs > recentFromMs;
    for await (const task of lease({
      listRunning,
      hasFailed: (key) => isRecent(failed.get(key)),
    })) {
      const started = { key: task.key, startedAtMs: performance.now() };
      running.set(started, runTask(task, started, signal));
      if (running.size >= concurrency) await Promise.race(running.values());
      if (signal.aborted) break;
    }
    for (const [key, task] of failed) {
      if (!isRecent(task) && !listRunning().includes(key)) failed.delete(key);
    }
    return failed.size === 0 && [...running.keys()].every(isRecent);
  };

  return {
    run,
    drain: async () => {
      await Promise.all(running.values());
    },
  };
}
