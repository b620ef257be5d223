/**
 * Records when a worker last read each kind of object from the cluster. The API uses these times to
 * detect stale health, so an outage changes no row of a deployment or database.
 */

import type { Postgres } from './connect.ts';
import { sql } from './query.ts';

/** All objects of an engine and operator were read now. After `validMs`, their health is unknown. */
export async function recordReading(
  { prisma }: Postgres,
  engine: string,
  operator: string,
  validMs: number,
): Promise<void> {
  await prisma.$executeRaw`
    INSERT INTO cluster_readings (engine, operator, read_at, valid_ms) VALUES (${engine},
      ${operator}, now(), ${validMs})
        ON CONFLICT (engine, operator) DO UPDATE SET read_at = now(), valid_ms = excluded.valid_ms`;
}

/** Like `recordReading`, for all Deployments. */
export function recordDeploymentsReading(postgres: Postgres, validMs: number): Promise<void> {
  return recordReading(postgres, 'deployment', 'kubernetes', validMs);
}

/** SQL: when deployments were last read, if that is too long ago. Otherwise null. */
export const deploymentsUnreadSince = sql`(
  SELECT read_at FROM cluster_readings
   WHERE engine = 'deployment' AND operator = 'kubernetes'
     AND read_at < now() - valid_ms * interval '1 millisecond')`;
