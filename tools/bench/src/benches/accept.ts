/** Accepting requests: POST on our API, against a bare Fastify route that inserts one row. */

import type { Pool } from 'pg';
import { acceptBurst } from '../parts/burst.ts';
import { startPlatform } from '../parts/platform.ts';
import { printResult } from '../parts/report.ts';
import { alternate, compare, measureRate } from '../parts/rounds.ts';
import { startBareRoute } from '../parts/start-bare-route.ts';
import { unlimited } from '../parts/unlimited.ts';

const count = 2_000;
const plan = { warmUps: 4, rounds: 40 };
const poolMax = 10;

export async function benchAccept(): Promise<void> {
  await using platform = await startPlatform();
  using bare = await startBareRoute(platform.databaseUrl, poolMax);
  const { database } = platform;
  // Accepting a request doesn't need these processes. Stopping them frees CPU for both sides.
  await platform.stopControllers();
  const api = await platform.startApp('api', {
    DATABASE_POOL_MAX: String(poolMax),
    ...unlimited,
  });
  const side = (url: string) => (round: number) =>
    measureRate(count, () => acceptBurst(url, `accept-${round}`, count));
  const { ours, peer } = await alternate({ ours: side(api.url), peer: side(bare.url) }, plan);
  await checkRows(database, (plan.warmUps + plan.rounds) * count);
  printResult(compare('accept', ours, peer));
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
