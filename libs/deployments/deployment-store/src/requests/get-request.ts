/** Reads a request with its newest revision. */
import { isUuid } from '@windlass/base';
import { isInScope, type Postgres, type Scope } from '@windlass/postgres';
import type { Queryable } from '@windlass/postgres/sql';
import { toRequestRecord } from './records.ts';
import type { RequestRecord } from './requests.ts';

/**
 * Finds a request by its ID, or else by the caller's own request ID. Request IDs are per user, also
 * in a team, so those of other users find nothing.
 */
export async function getRequest(
  { prisma }: Postgres,
  scope: Scope,
  idOrRequestId: string,
): Promise<RequestRecord | null> {
  if (isUuid(idOrRequestId)) {
    const byId = await prisma.requestRow.findFirst({ where: { id: idOrRequestId } });
    if (byId !== null && isInScope(scope, byId)) return toRequestRecord(byId);
  }
  const { userId } = scope;
  if (userId === null) return null;
  const own = await prisma.requestRow.findFirst({ where: { userId, requestId: idOrRequestId } });
  return own !== null && isInScope(scope, own) ? toRequestRecord(own) : null;
}

/** Reads a request that must exist. Only for IDs that come from rows. */
export async function requestById(target: Queryable, id: string): Promise<RequestRecord> {
  return toRequestRecord(await target.requestRow.findFirstOrThrow({ where: { id } }));
}
