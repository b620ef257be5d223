/**
 * The tests are limited by CPU time, and their processes are short-lived. So in a test run, these
 * processes trade memory and parallelism for CPU time. The local stack and the benchmarks don't.
 */
import { brokerVariable } from '../run/broker-client.ts';
import type { ProcessSpec } from './keeper-messages.ts';

/** Node.js starts with a young generation of 1 MiB. With 16 MiB, a start takes 30 % less CPU time. */
export const fewerCollectionsFlag = '--min-semi-space-size=16';

/** Go collects when its heap has grown by this many percent. The default is 100. */
export const fewerCollectionsEnv = { GOGC: '400' };

/**
 * All cores are busy anyway, so a Go server that may use several only wakes more threads. With one
 * core, the Kubernetes control plane needs a tenth less CPU time.
 */
const oneCoreEnv = { GOMAXPROCS: '1' };

/** Outside of a test run, returns the spec unchanged. */
export function withCpuSavings(spec: ProcessSpec): ProcessSpec {
  const isTestRun = process.env[brokerVariable] !== undefined;
  if (!isTestRun) return spec;
  const isNode = spec.command === process.execPath;
  if (isNode) return { ...spec, args: [fewerCollectionsFlag, ...spec.args] };
  return { ...spec, env: { ...fewerCollectionsEnv, ...oneCoreEnv, ...spec.env } };
}
