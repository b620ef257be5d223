/** The command line of `leases`. */
import { ok, type Result } from '@windlass/base';
import { readBenchOptions } from '../parts/bench-options.ts';

export const leaseParts = ['drain', 'steady', 'balance', 'kill', 'term'] as const;
export type LeasePart = (typeof leaseParts)[number];

export type LeaseOptions = {
  readonly parts: readonly LeasePart[];
  /** Numbers of shards, one after the other. `drain` uses only the first. */
  readonly shardCounts: readonly number[];
  /** Records per second, in all parts except `drain`. */
  readonly ratePerSecond: number;
  /** Records of the backlog. */
  readonly drainRecords: number;
  /** Duration of `steady` under load. Without load, it takes half as long. */
  readonly steadyMs: number;
};

/** With more, the stand-ins run out of memory. With fewer, there is nothing to share. */
const numberOptions = {
  shards: { default: '30,160', min: 3, max: 1_000 },
  rate: { default: '2000', min: 1, max: 20_000 },
  records: { default: '150000', min: 1_000, max: 2_000_000 },
  seconds: { default: '40', min: 5, max: 600 },
} as const;

/**
 * @param argv `--parts=drain,steady,balance,kill,term`, `--shards=30,160`, `--rate=2000`,
 *   `--records=150000`, `--seconds=40`
 * @returns the options, or all problems
 * @throws TypeError for an unknown option
 */
export function parseLeaseOptions(
  argv: readonly string[],
): Result<LeaseOptions, readonly string[]> {
  const read = readBenchOptions(argv, leaseParts, numberOptions);
  if (!read.ok) return read;
  const { parts, numbers } = read.value;
  const [ratePerSecond = 0] = numbers.rate;
  const [drainRecords = 0] = numbers.records;
  const [seconds = 0] = numbers.seconds;
  const shardCounts = numbers.shards;
  return ok({ parts, shardCounts, ratePerSecond, drainRecords, steadyMs: seconds * 1_000 });
}
