/** For a cluster whose resource versions went back: it was recreated, or restored from a backup. */
import type { Postgres } from '@windlass/postgres';

export async function newestObservedVersion({ prisma }: Postgres): Promise<string> {
  const { _max } = await prisma.deployment.aggregate({ _max: { resourceVersion: true } });
  return _max.resourceVersion?.toFixed() ?? '0';
}

/** After this, any reading is newer. */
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
