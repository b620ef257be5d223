/** CPU time and resident memory of processes, from /proc. */
import { readFileSync } from 'node:fs';

/** Linux reports the CPU time of processes in 1/100 s, independent of the kernel's own tick. */
const ticksPerSecond = 100;

export function cpuSeconds(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => sum + readCpuSeconds(pid), 0);
}

function readCpuSeconds(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  // The name, in brackets, can contain spaces. User and system time are fields 14 and 15.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) / ticksPerSecond;
}

export type ProcessMemory = { readonly mebibytes: number; readonly highestMebibytes: number };

export function processMemory(pid: number): ProcessMemory {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const readMebibytes = (name: string) => {
    const kibibytes = new RegExp(`^${name}:\\s+(\\d+) kB$`, 'm').exec(status)?.[1];
    return Number(kibibytes ?? 0) / 1_024;
  };
  return { mebibytes: readMebibytes('VmRSS'), highestMebibytes: readMebibytes('VmHWM') };
}
