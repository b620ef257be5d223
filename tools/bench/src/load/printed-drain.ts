/** The line in which the programs of `leases` print their results. */
import { processMemory } from '../parts/process-usage.ts';

export type PrintedDrain = {
  readonly records: number;
  readonly elapsedMs: number;
  /** CPU time of the process, without its start. */
  readonly cpuSeconds: number;
  readonly highestMebibytes: number;
};

/**
 * Starts the measurement, when everything is loaded and connected. The returned function prints the
 * result. By default, `elapsedMs` is the time since the start.
 */
export function startDrain(): (records: number, elapsedMs?: number) => void {
  const [before, startedMs] = [process.cpuUsage(), performance.now()];
  return (records, elapsedMs = performance.now() - startedMs) => {
    const { system, user } = process.cpuUsage(before);
    const cpuSeconds = (system + user) / 1e6;
    const { highestMebibytes } = processMemory(process.pid);
    const printed: PrintedDrain = { records, elapsedMs, cpuSeconds, highestMebibytes };
    console.log(JSON.stringify(printed));
  };
}
