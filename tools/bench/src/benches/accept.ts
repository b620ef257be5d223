/** Accepting requests: POST on our API, against a bare Fastify route that inserts one row. */
import type { Pool } from 'pg';
import { buildCreateRequest } from '../parts/create-request.ts';
import { httpLoad, type LoadOutcome } from '../parts/http-load.ts';
import { startPlatform } from '../parts/platform.ts';
import { printResult, printTable } from '../parts/report.ts';
import { startBareRoute } from '../parts/start-bare-route.ts';
import { percentile } from '../parts/statistics.ts';

const count = 10_000;
const inFlight = 64;
const rounds = 3;
const poolMax = 10;

export async function benchAccept(): Promise<void> {
  await using platform = await startPlatform();
  using bare = await startBareRoute(platform.databaseUrl, poolMax);
  const { database } = platform;
  // Accepting a request doesn't need these processes. Stopping them frees CPU for both sides.
  await platform.stopControllers();
  const api = await platform.startApp('api', {
    DATABASE_POOL_MAX: String(poolMax),
    QUOTA_DEPLOYMENTS_MAX: '0',
    QUOTA_REPLICAS_MAX: '0',
    RATE_LIMIT_MAX: '0',
  });
  const outcomes: { ours: LoadOutcome; peer: LoadOutcome }[] = [];
  for (let round = 0; round <= rounds; round += 1) {
    const peer = await httpLoad(bare.url, count, inFlight, (index) => ({
      ...buildCreateRequest(`bare-${round}-${index}`),
      path: '/create',
    }));
    const ours = await httpLoad(api.url, count, inFlight, (index) =>
      buildCreateRequest(`accept-${round}-${index}`),
    );
    // The first round is the warm-up.
    if (round > 0) outcomes.push({ ours, peer });
  }
  await checkRows(database, (rounds + 1) * count);
  const rate = (side: 'ours' | 'peer') =>
    percentile(
      outcomes.map((outcome) => count / outcome[side].seconds),
      0.5,
    );
  const rows = (['ours', 'peer'] as const).map((side) => {
    const latencies = outcomes.flatMap((outcome) => outcome[side].latenciesMs);
    return {
      side,
      perSecond: rate(side),
      p50Ms: percentile(latencies, 0.5),
      p99Ms: percentile(latencies, 0.99),
    };
  });
  printTable(`POSTs with ${inFlight} in flight, median of ${rounds} rounds of ${count}`, rows);
  printResult({ name: 'accept', ours: rate('ours'), peer: rate('peer') });
}

/** Checks that both sides did the work: each response needs a row. */
async function checkRows(database: Pool, expected: number): Promise<void> {
  for (const table of ['bench_bare', 'deployment_requests']) {
    const { rows } = await database.query<{ count: number }>(
      `SELECT count(*)::int AS count FROM ${table}`,
    );
    if (rows[0]?.count !== expected) {
      throw new Error(`${table} has ${rows[0]?.count} rows, not ${expected}`);
    }
  }
}
