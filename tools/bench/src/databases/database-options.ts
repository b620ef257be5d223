/** The command line of `databases`. */
import { readBenchOptions } from '../parts/bench-options.ts';

/** In this order. The last line of the output is the result of the last part. */
const databaseParts = ['drift', 'latency', 'takeover', 'memory', 'deployments'] as const;
export type DatabasePart = (typeof databaseParts)[number];

export type DatabaseOptions = {
  readonly parts: readonly DatabasePart[];
  /** Numbers of databases in `drift`, ascending. Each size adds to the one before. */
  readonly databaseCounts: readonly number[];
  /** Number of creations, and of changes, in `latency`. */
  readonly samples: number;
  /** Rounds of `takeover`, for each signal. */
  readonly rounds: number;
  /** Requests per burst in `deployments`. */
  readonly burstCount: number;
};

const numberOptions = {
  databases: { default: '1000,10000', min: 20, max: 20_000 },
  samples: { default: '50', min: 1, max: 1_000 },
  rounds: { default: '10', min: 1, max: 100 },
  deployments: { default: '300', min: 100, max: 20_000 },
} as const;

export function parseDatabaseOptions(argv: readonly string[]): DatabaseOptions {
  const { numbers, parts } = readBenchOptions(argv, databaseParts, numberOptions);
  const [samples = 0] = numbers.samples;
  const [rounds = 0] = numbers.rounds;
  const [burstCount = 0] = numbers.deployments;
  const databaseCounts = numbers.databases.toSorted((left, right) => left - right);
  return { parts, databaseCounts, samples, rounds, burstCount };
}
