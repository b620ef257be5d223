/** The recorded resource versions, for a comparison with the cluster. */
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
    // An observation saved just after a restore has a revision that the records lack, so compare it
    // again.
    resourceVersion: revision > owner.lastRevision ? '0' : resourceVersion.toFixed(),
    adopted: fromJson(owner.adopted),
  }));
}

/** For a cluster whose resource versions went back: it was recreated, or restored from a backup. */
export async function newestObservedVersion({ prisma }: Postgres): Promise<string> {
  const { _max } = await prisma.deployment.aggregate({ _max: { resourceVersion: true } });
  return _max.resourceVersion?.toFixed() ?? '0';
}

/**
 * Lets any observation replace rows above this resource version, which the cluster no longer has.
 */
export async function forgetObservedVersions(
  { prisma }: Postgres,
  aboveVersion: string,
): Promise<void> {
  await prisma.deployment.updateMany({
    where: {
      OR: [{ resourceVersion: { gt: aboveVersion } }, { healthVersion: { gt: aboveVersion } }],
    },
    data: { resourceVersion: 0, healthVersion: 0 },
  });
}
