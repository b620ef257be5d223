/**
 * Makes an hour have the events of many days, and makes the caches so small that they are full after
 * the warm-up. Users have no reason to change these constants, so they aren't settings. probe.ts
 * replaces them while an app loads its code.
 */
import { changeSources } from '@windlass/testkit/bugs';

export const activityRetentionMs = 60_000;
const cacheEntries = 50;

const constants = {
  'apps/api/src/background/housekeeping.ts': { activityRetentionMs, pruneMs: 5_000 },
  'apps/api/src/overview/sources.ts': { changesAgeMs: 60_000 },
  'apps/api/src/server.ts': { rateLimitedUsersMax: cacheEntries },
  'apps/lease-consumer/src/fleet/replicas.ts': { relistMs: 5_000 },
  'apps/lockmgr-node/src/replica/snapshots.ts': { logBytesMin: 65_536, retainedEntries: 200 },
  'apps/lockmgr-node/src/services/token-ages.ts': { sampleIntervalMs: 1_000, retentionMs: 60_000 },
  'apps/lockmgr-node/src/services/watches/event-history.ts': { entriesMax: 300 },
  'apps/watcher/src/config.ts': { relistMs: 10_000 },
  'apps/worker/src/bulkhead.ts': { rememberMs: 30_000 },
  'apps/worker/src/recovery/check-loop.ts': { listIntervalMs: 20_000 },
  'apps/worker/src/sync/recorded-versions.ts': { entriesMax: cacheEntries },
  'libs/locks/wal/src/limits.ts': { segmentBytesDefault: 262_144 },
  'libs/shared/kube/src/limits.ts': {
    idleSocketMs: 1_000,
    relistDefaultMs: 10_000,
    watchSecondsMin: 3,
    watchSecondsMax: 4,
  },
  'libs/shared/oidc/src/index.ts': { refreshMs: 5_000 },
  'libs/shared/postgres/src/connect.ts': { idleMs: 2_000 },
  'libs/streams/kinesis-consumer/src/adapters/retention.ts': { refreshMs: 10_000 },
  'libs/streams/kinesis/src/connection-handler.ts': { idleSocketMs: 1_000 },
};

/**
 * Clients keep idle connections almost as long as the server allows, which would be longer than a
 * round. A sample would then count the most requests that were in flight at once as sockets.
 */
const keepAlive = {
  file: 'libs/shared/http/src/limits.ts',
  from: 'keepAliveTimeoutMs: 75_000',
  to: 'keepAliveTimeoutMs: 3_000',
};

/** A route with its own rate limit has its own counters, by default for 5,000 users. */
const routeRateLimits = ['connection.ts', 'events.ts'].map((name) => ({
  file: `apps/api/src/common/cluster/${name}`,
  from: 'RateLimit = { ',
  to: `RateLimit = { cache: ${cacheEntries}, `,
}));

/**
 * The new text of each changed file, by its absolute path.
 *
 * @throws AssertionError if a constant no longer exists
 */
export function shortenIntervals(): ReadonlyMap<string, string> {
  const changes = Object.entries(constants).flatMap(([file, values]) =>
    Object.entries(values).map(([name, value]) => {
      const from = `const ${name} = `;
      return { file, from, to: `${from}${value} ?? ` };
    }),
  );
  return changeSources([...changes, keepAlive, ...routeRateLimits]);
}
