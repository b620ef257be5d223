/** Finds the namespace of a database without leasing it. */
import type { Postgres } from '@windlass/postgres';

export async function findNamespace(
  { prisma }: Postgres,
  resourceName: string,
): Promise<string | null> {
  const row = await prisma.database.findFirst({
    where: { resourceName },
    select: { namespace: true },
  });
  return row?.namespace ?? null;
}
