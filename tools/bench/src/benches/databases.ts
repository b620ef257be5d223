/**
 * Databases as a service: how long it takes to find drift among thousands of them, how soon
 * requests and changes take effect, and how soon another pod takes over. It also compares the
 * memory and speed of a single process with those of separate processes, which are the peer.
 */
import { loadavg } from 'node:os';
import {
  type DatabaseOptions,
  type DatabasePart,
  parseDatabaseOptions,
} from '../databases/database-options.ts';
import { measureDeployments, measureIdleMemory } from '../databases/deployment-modes.ts';
import { measureDrift } from '../databases/drift.ts';
import { measureLatency } from '../databases/latency.ts';
import { measureTakeover } from '../databases/takeover.ts';
import { type Platform, startPlatform } from '../parts/platform.ts';

type Measure = (platform: Platform, options: DatabaseOptions) => Promise<void>;

const measures: Readonly<Record<DatabasePart, Measure>> = {
  drift: (platform, { databaseCounts }) => measureDrift(platform, databaseCounts),
  latency: (platform, { samples }) => measureLatency(platform, samples),
  takeover: (platform, { rounds }) => measureTakeover(platform, rounds),
  memory: measureIdleMemory,
  deployments: (platform, { burstCount }) => measureDeployments(platform, burstCount),
};

/** @param argv see parseDatabaseOptions() */
export async function benchDatabases(argv: readonly string[]): Promise<void> {
  const options = parseDatabaseOptions(argv);
  for (const part of options.parts) {
    console.log(`\n${part}: the load average is ${loadavg()[0]?.toFixed(1)}`);
    // New servers for each part, so that no part is affected by the memory of earlier ones.
    await using platform = await startPlatform();
    await measures[part](platform, options);
  }
}
