/** Limits the CPU time of a process with a cgroup, as the kubelet does for `limits.cpu`. */
import { existsSync, mkdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The kubelet's default `cpuCFSQuotaPeriod`. */
const periodUs = 100_000;

const isVersion2 = existsSync('/sys/fs/cgroup/cgroup.controllers');
const root = isVersion2 ? '/sys/fs/cgroup' : '/sys/fs/cgroup/cpu';

/** False without root, and in most containers. */
export function canLimitCpu(): boolean {
  try {
    rmdirSync(createGroup(process.pid, 1));
    return true;
  } catch {
    return false;
  }
}

export type CpuLimit = Disposable & { readonly change: (cores: number) => void };

/** Dispose of the limit after the process has exited: only an empty cgroup can be removed. */
export function limitCpu(pid: number, cores: number): CpuLimit {
  const group = createGroup(pid, cores);
  writeSetting(group, 'cgroup.procs', pid);
  return { change: (next) => writeQuota(group, next), [Symbol.dispose]: () => rmdirSync(group) };
}

function createGroup(pid: number, cores: number): string {
  const group = join(root, `windlass-bench-${pid}`);
  mkdirSync(group);
  try {
    writeQuota(group, cores);
  } catch (error) {
    rmdirSync(group);
    throw error;
  }
  return group;
}

function writeQuota(group: string, cores: number): void {
  const quotaUs = Math.round(periodUs * cores);
  if (isVersion2) writeSetting(group, 'cpu.max', `${quotaUs} ${periodUs}`);
  else {
    writeSetting(group, 'cpu.cfs_period_us', periodUs);
    writeSetting(group, 'cpu.cfs_quota_us', quotaUs);
  }
}

/** Fails unless the kernel offers the file. */
function writeSetting(group: string, name: string, value: number | string): void {
  writeFileSync(join(group, name), String(value), { flag: 'r+' });
}
