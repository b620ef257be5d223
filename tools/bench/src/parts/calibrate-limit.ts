/**
 * Chooses the CPU limit of `locks`. A fixed limit would hide on a fast machine what it does to a slow
 * one. So the limit is the one at which etcd reaches a fixed rate.
 */
import { limitCpu } from './cpu-limit.ts';
import { startEtcdCluster } from './etcd-cluster.ts';
import type { LockLoad } from './lock-loads.ts';
import { openLockSide } from './lock-side.ts';
import { median } from './statistics.ts';

const targetPairsPerSecond = 700;
/** The chart's limit. Three members and the clients still fit on two cores. */
const coresMax = 0.5;
/** Each step scales the limit by the distance to the target. The first steps only get close. */
const stepsCount = 7;
const countedStepsCount = 3;
const stepMs = 2_000;

/** Returns the limit of each member, in cores. */
export async function calibrateLimit(program: readonly string[], load: LockLoad): Promise<number> {
  using groups = new DisposableStack();
  await using servers = await startEtcdCluster();
  await using side = openLockSide(servers, program, load);
  let cores = coresMax;
  const limits = servers.pids().map((pid) => groups.use(limitCpu(pid, cores)));
  const estimates: number[] = [];
  for (let step = 0; step < stepsCount; step += 1) {
    const { value: pairsPerSecond } = await side.runFor(stepMs);
    cores = Math.min((cores * targetPairsPerSecond) / pairsPerSecond, coresMax);
    for (const limit of limits) limit.change(cores);
    estimates.push(cores);
  }
  return median(estimates.slice(-countedStepsCount));
}
