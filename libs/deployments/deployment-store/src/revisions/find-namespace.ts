/** Finds the namespace of a deployment without claiming a revision. */
import type { Postgres } from '@windlass/postgres';

export async function findNamespace(
  { prisma }: Postgres,
  identifier: string,
): Promise<string | null> {
  const row = await prisma.identifier.findUnique({
    where: { identifier },
    select: { namespace: true },
  });
  return row?.namespace ?? null;
}
