/** The command line of `leases`. */
import { readBenchOptions } from '../parts/bench-options.ts';

const leaseParts = ['drain', 'steady', 'balance', 'kill', 'term'] as const;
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

export function parseLeaseOptions(argv: readonly string[]): LeaseOptions {
  const { numbers, parts } = readBenchOptions(argv, leaseParts, numberOptions);
  const [ratePerSecond = 0] = numbers.rate;
  const [drainRecords = 0] = numbers.records;
  const [seconds = 0] = numbers.seconds;
  const shardCounts = numbers.shards;
  return { parts, shardCounts, ratePerSecond, drainRecords, steadyMs: seconds * 1_000 };
}
