/**
 * Databases as a service: how long it takes to find drift among thousands of them, how soon
 * requests and changes take effect, and how soon another pod takes over. It also compares the
 * memory and speed of a single process with those of separate processes, which are the peer.
 */
import { loadavg } from 'node:os';
import { unreachable } from '@windlass/base';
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

/** @param argv see parseDatabaseOptions() */
export async function benchDatabases(argv: readonly string[]): Promise<void> {
  const options = parseDatabaseOptions(argv);
  if (!options.ok) {
    console.error(options.error.join('\n'));
    process.exitCode = 2;
    return;
  }
  for (const part of options.value.parts) {
    console.log(`\n${part}: the load average is ${loadavg()[0]?.toFixed(1)}`);
    // New servers for each part, so that no part is affected by the memory of earlier ones.
    await using platform = await startPlatform();
    await measure(platform, part, options.value);
  }
}

function measure(platform: Platform, part: DatabasePart, options: DatabaseOptions): Promise<void> {
  switch (part) {
    case 'drift':
      return measureDrift(platform, options.databaseCounts);
    case 'latency':
      return measureLatency(platform, options.samples);
    case 'takeover':
      return measureTakeover(platform, options.rounds);
    case 'memory':
      return measureIdleMemory(platform);
    case 'deployments':
      return measureDeployments(platform, options.burstCount);
    default:
      return unreachable(part);
  }
}
