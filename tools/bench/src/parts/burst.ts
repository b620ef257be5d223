/** Sends a burst of creations, and waits until they are applied. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Pool } from 'pg';
import { buildCreateRequest } from './create-request.ts';
import { httpLoad } from './http-load.ts';

const inFlight = 64;

/**
 * Resolves when `<prefix>-0` to `<prefix>-<count - 1>` are accepted.
 *
 * @throws Error if one of them isn't
 */
export async function acceptBurst(url: string, prefix: string, count: number): Promise<void> {
  const { statuses } = await httpLoad(url, count, inFlight, (index) =>
    buildCreateRequest(`${prefix}-${index}`),
  );
  if (statuses['202'] !== count)
    throw new Error(
      `not all requests were accepted; responses by status: ${JSON.stringify(statuses)}`,
    );
}

const drainDeadlineMs = 300_000;
const pollMs = 100;

/**
 * Resolves when all requests whose identifiers start with `<prefix>-` are SUCCESS.
 *
 * @throws Error if this takes more than 5 min
 */
export async function untilSucceeded(database: Pool, prefix: string, count: number): Promise<void> {
  const deadlineMs = performance.now() + drainDeadlineMs;
  for (;;) {
    const { rows } = await database.query<{ count: number }>(
      `SELECT count(*)::int AS count FROM deployment_requests
       WHERE identifier LIKE $1 AND status = 'SUCCESS'`,
      [`${prefix}-%`],
    );
    if (rows[0]?.count === count) return;
    if (performance.now() > deadlineMs)
      throw new Error(`only ${rows[0]?.count} of ${count} requests succeeded in time`);
    await sleep(pollMs);
  }
}
