/**
 * When a worker has last read each part of the cluster. The API compares these times when it shows a
 * health, so an outage changes no row of a deployment or database.
 */
import type { Postgres } from './connect.ts';

/** What is read together: all databases of an engine and operator, or all deployments. */
export type ClusterPart = readonly [engine: string, operator: string];

export async function recordClusterReading(
  { prisma }: Postgres,
  part: ClusterPart,
  validMs: number,
): Promise<void> {
  await prisma.$executeRawUnsafe(recordStatement, ...part, validMs);
}

export const deploymentsPart: ClusterPart = ['deployment', 'kubernetes'];

/** SQL: the time of the last reading of deployments if it is outdated, or else null. */
export const deploymentsUnreadSince = `(
  SELECT read_at FROM cluster_readings
   WHERE engine = '${deploymentsPart[0]}' AND operator = '${deploymentsPart[1]}'
     AND read_at < now() - valid_ms * interval '1 millisecond')`;

const recordStatement = `
INSERT INTO cluster_readings (engine, operator, read_at, valid_ms) VALUES ($1, $2, now(), $3)
    ON CONFLICT (engine, operator) DO UPDATE SET read_at = now(), valid_ms = excluded.valid_ms`;
