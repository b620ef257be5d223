/**
 * Records when a worker last read each kind of object from the cluster. The API uses these times to
 * detect stale health, so an outage changes no row of a deployment or database.
 */
import type { Postgres } from './connect.ts';

/** What is read together: all databases of an engine and operator, or all deployments. */
export type ReadingKey = readonly [engine: string, operator: string];

export async function recordClusterReading(
  { prisma }: Postgres,
  key: ReadingKey,
  validMs: number,
): Promise<void> {
  await prisma.$executeRawUnsafe(recordStatement, ...key, validMs);
}

export const deploymentsReadingKey: ReadingKey = ['deployment', 'kubernetes'];

/** SQL: when deployments were last read, if that is too long ago. Otherwise null. */
export const deploymentsUnreadSince = `(
  SELECT read_at FROM cluster_readings
   WHERE engine = '${deploymentsReadingKey[0]}' AND operator = '${deploymentsReadingKey[1]}'
     AND read_at < now() - valid_ms * interval '1 millisecond')`;

const recordStatement = `
INSERT INTO cluster_readings (engine, operator, read_at, valid_ms) VALUES ($1, $2, now(), $3)
    ON CONFLICT (engine, operator) DO UPDATE SET read_at = now(), valid_ms = excluded.valid_ms`;
