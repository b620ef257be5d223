/**
 * Runs only one task per key at a time. If a key is woken while its task runs, the task runs once
 * more. Failed tasks are retried, because the watches report each change only once.
 */
import { pause } from '@windlass/base';
import { KubeError } from '@windlass/kube';
import type { Log } from '@windlass/telemetry';

type WorkQueue = {
  readonly wake: (namespace: string, name: string) => void;
  /** Resolves when the signal has aborted and all tasks have finished. */
  readonly finished: () => Promise<void>;
};

type WorkQueueOptions = {
  readonly work: (namespace: string, name: string) => Promise<void>;
  readonly log: Log;
  /** Log event names: `retry` for Kubernetes errors, `failed` for all others. */
  readonly events: { readonly retry: string; readonly failed: string };
  readonly signal: AbortSignal;
};

/** `again`: woken since the task started. */
type Task = { again: boolean; finished: Promise<void> };

const retryMs = 500;

export function createWorkQueue({ work, log, events, signal }: WorkQueueOptions): WorkQueue {
  const running = new Map<string, Task>();
  const run = async (key: string, task: Task, namespace: string, name: string) => {
    while (task.again && !signal.aborted) {
      task.again = false;
      try {
        await work(namespace, name);
      } catch (error) {
        if (signal.aborted) break;
        // The object was changed in the meantime, or the API server isn't available.
        if (error instanceof KubeError) log.debug(events.retry, { name, error });
        else log.error(events.failed, { name, error });
        task.again = true;
        await pause(retryMs, signal);
      }
    }
    running.delete(key);
  };
  return {
    wake: (namespace, name) => {
      const key = `${namespace}/${name}`;
      const present = running.get(key);
      if (present !== undefined) {
        present.again = true;
        return;
      }
      const task: Task = { again: true, finished: Promise.resolve() };
      running.set(key, task);
      task.finished = run(key, task, namespace, name);
    },
    finished: async () => {
      await Promise.all([...running.values()].map((each) => each.finished));
    },
  };
}
