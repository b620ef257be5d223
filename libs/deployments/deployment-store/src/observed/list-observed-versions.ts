/** Lists the deployments that are recorded as present, to compare them with the cluster. */
import type { Postgres } from '@windlass/postgres';
import { fromJson } from '@windlass/postgres/sql';
import type { ObservedVersion } from './observed.ts';

/** Leaves out deployments that are recorded as absent: tombstones and those shown as Missing. */
export async function listObservedVersions(
  { prisma }: Postgres,
  afterIdentifier: string | null,
  limit: number,
): Promise<readonly ObservedVersion[]> {
  const rows = await prisma.deployment.findMany({
    where: {
      identifier: { gt: afterIdentifier ?? '' },
      tombstone: false,
      health: { not: 'Missing' },
    },
    select: {
      identifier: true,
      namespace: true,
      resourceVersion: true,
      revision: true,
      owner: { select: { adopted: true, lastRevision: true } },
    },
    orderBy: { identifier: 'asc' },
    take: limit,
  });
  return rows.map(({ owner, resourceVersion, revision, ...name }) => ({
    ...name,
    // A reading saved just after a restore has a revision that the records lack, so compare it
    // again.
    resourceVersion: revision > owner.lastRevision ? '0' : resourceVersion.toFixed(),
    adopted: fromJson(owner.adopted),
  }));
}
