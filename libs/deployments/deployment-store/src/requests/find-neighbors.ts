/** Preselects the deployments that may call a Service. The model decides which of them do. */
import type { Neighbor } from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';

/** Each spec can have 64 KiB. If more mention the name, it is a common word. */
const neighborsMax = 200;

export type NeighborQuery = {
  readonly namespace: string;
  readonly serviceName: string;
  /** Null in a team. Elsewhere, users neither see nor block each other's deployments. */
  readonly userId: string | null;
};

/** Each has its newest spec that hasn't failed, even if it isn't applied yet, and without its files. */
export function findNeighbors(
  { prisma }: Postgres,
  { namespace, serviceName, userId }: NeighborQuery,
): Promise<Neighbor[]> {
  return prisma.$queryRaw<Neighbor[]>`
    SELECT q.identifier, r.spec FROM deployment_requests q
      JOIN identifiers x ON x.identifier = q.identifier AND x.request_id = q.id AND x.released_at IS NULL,
           LATERAL (SELECT spec - 'files' AS spec FROM revisions
                     WHERE identifier = q.identifier AND request_id = q.id AND status <> 'FAILURE'
                     ORDER BY revision DESC LIMIT 1) r
     WHERE q.namespace = ${namespace} AND q.type <> 'DELETE'
       AND (${userId}::text IS NULL OR q.user_id = ${userId})
       AND strpos(lower(r.spec::text), ${serviceName}) > 0
     ORDER BY q.identifier LIMIT ${neighborsMax}`;
}
