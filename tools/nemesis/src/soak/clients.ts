/** Makes a workload of clients that repeat one action, and counts their successes. */
import { pause } from '@windlass/base';
import type { CountedWorkload } from '../workloads/workload.ts';

export type Clients = Pick<CountedWorkload, 'name' | 'start' | 'stop' | 'clear' | 'countFromNow'>;

type ClientsOptions = Pick<Clients, 'name' | 'clear'> & {
  readonly clientsCount: number;
  /** The minimum time between the starts of one client's attempts. */
  readonly intervalMs: number;
  /**
   * Returns whether it has succeeded. `stop` waits for it.
   *
   * @param number counts the attempts of all clients, from 1
   */
  readonly attempt: (number: number, stopping: AbortSignal) => Promise<boolean>;
};

export function createClients(options: ClientsOptions): Clients {
  const { name, clear, clientsCount, intervalMs, attempt } = options;
  const stopping = new AbortController();
  let attempts = 0;
  let successes = 0;
  let loops: Promise<unknown> = Promise.resolve();

  const repeat = async () => {
    while (!stopping.signal.aborted) {
      attempts += 1;
      const interval = pause(intervalMs, stopping.signal);
      if (await attempt(attempts, stopping.signal)) successes += 1;
      await interval;
    }
  };
  return {
    name,
    start: async () => {
      loops = Promise.all(Array.from({ length: clientsCount }, repeat));
    },
    stop: async () => {
      stopping.abort();
      await loops;
    },
    clear,
    countFromNow: () => {
      const before = successes;
      return async () => successes - before;
    },
  };
}
