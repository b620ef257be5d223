/** The command line of `leases`. */
import { readBenchOptions } from '../parts/bench-options.ts';

const leaseParts = ['forward', 'moves', 'read', 'steady'] as const;

export type LeaseOptions = {
  readonly parts: readonly (typeof leaseParts)[number][];
  /** Except in `moves`. */
  readonly shards: number;
  /** Records of each backlog in `read`. */
  readonly records: number;
  /** Records of each backlog in `forward`. */
  readonly forwarded: number;
  /** Backlogs for each side. */
  readonly rounds: number;
  /** Records per second in `steady` and `moves`. */
  readonly ratePerSecond: number;
  /** How often `moves` causes each event for our workers. */
  readonly cycles: number;
  /** After the cycles, `moves` kills more of our workers, until it has killed this many. */
  readonly kills: number;
  /** How often `moves` sends each signal to tuned KCL. 0: KCL isn't measured. */
  readonly kclCycles: number;
  /** Duration of `steady` under load. Without load, it takes half as long. */
  readonly steadyMs: number;
};

const numberOptions = {
  shards: { default: '30', min: 3, max: 1_000 },
  records: { default: '300000', min: 1_000, max: 10_000_000 },
  forwarded: { default: '60000', min: 1_000, max: 1_000_000 },
  rounds: { default: '6', min: 1, max: 100 },
  rate: { default: '600', min: 1, max: 20_000 },
  cycles: { default: '2', min: 1, max: 100 },
  kills: { default: '10', min: 1, max: 100 },
  'kcl-cycles': { default: '2', min: 0, max: 100 },
  seconds: { default: '40', min: 5, max: 600 },
} as const;

export function parseLeaseOptions(argv: readonly string[]): LeaseOptions {
  const { numbers, parts } = readBenchOptions(argv, leaseParts, numberOptions);
  const get = (name: keyof typeof numberOptions) => numbers[name][0] ?? 0;
  return {
    parts,
    shards: get('shards'),
    records: get('records'),
    forwarded: get('forwarded'),
    rounds: get('rounds'),
    ratePerSecond: get('rate'),
    cycles: get('cycles'),
    kills: get('kills'),
    kclCycles: get('kcl-cycles'),
    steadyMs: get('seconds') * 1_000,
  };
}
