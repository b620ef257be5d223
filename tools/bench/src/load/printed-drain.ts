/** The line in which the programs of `leases` print their results. */
import { processMemory } from '../parts/process-usage.ts';

export type PrintedDrain = {
  readonly records: number;
  readonly elapsedMs: number;
  /** CPU time of the process, without its start. */
  readonly cpuSeconds: number;
  readonly highestMebibytes: number;
};

export type DrainCount = {
  /** @param elapsedMs by default, the time since the start */
  readonly print: (records: number, elapsedMs?: number) => void;
};

/** Starts the measurement. At this time, everything is loaded and connected. */
export function startDrain(): DrainCount {
  const [before, startedMs] = [process.cpuUsage(), performance.now()];
  return {
    print: (records, elapsedMs = performance.now() - startedMs) =>
      printDrain(records, elapsedMs, process.cpuUsage(before)),
  };
}

function printDrain(records: number, elapsedMs: number, cpu: NodeJS.CpuUsage): void {
  const { system, user } = cpu;
  const { highestMebibytes } = processMemory(process.pid);
  const printed: PrintedDrain = {
    records,
    elapsedMs,
    cpuSeconds: (system + user) / 1e6,
    highestMebibytes,
  };
  console.log(JSON.stringify(printed));
}
