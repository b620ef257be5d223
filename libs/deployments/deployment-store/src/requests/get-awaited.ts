/** Reads what `?wait` needs to check whether its revision is still in effect. */
import { type AwaitedRevision, type PutState, type Warning } from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';
import { fromJson } from '@windlass/postgres/sql';
import { getAdopted } from './adopted.ts';
import { findKey } from './change-request.ts';
import { readObservedState } from './read-seen.ts';
import {
  type ListedRevisionRow,
  listedRevisionColumns,
  toListedRevision,
  toWarnings,
} from './records.ts';
import type { ChangeInput, ListedRevision, RequestRecord } from './requests.ts';

/** An observation from before a repair can be recorded just after it. That must not fail a wait. */
const lateReadingMs = 2_000;

/**
 * A revision of the request, and the Deployment as last observed. Null if there is no such
 * revision.
 */
export async function getAwaited(
  postgres: Postgres,
  request: RequestRecord,
  revision: number,
): Promise<(ListedRevision & AwaitedRevision & Pick<PutState, 'seen'>) | null> {
  const { prisma } = postgres;
  const { id, identifier } = request;
  type Row = ListedRevisionRow & { readonly patch: unknown };
  const [[row], adopted] = await Promise.all([
    prisma.$queryRaw<Row[]>`
      SELECT ${listedRevisionColumns}, r.patch FROM revisions r
       WHERE r.identifier = ${identifier} AND r.revision = ${revision} AND r.request_id = ${id}`,
    getAdopted(postgres, identifier),
  ]);
  if (row === undefined) return null;
  const seen = await readObservedState(
    prisma,
    { identifier, adopted },
    request.revision,
    lateReadingMs,
  );
  return { ...toListedRevision(row), patch: fromJson(row.patch), seen };
}

export async function readWarnings(
  { prisma }: Postgres,
  identifier: string,
  revision: number,
): Promise<Warning[]> {
  const [row] = await prisma.$queryRaw<{ warnings: unknown }[]>`
    SELECT warnings FROM revisions WHERE identifier = ${identifier} AND revision = ${revision}`;
  return toWarnings(row?.warnings ?? []);
}

/** The revision of the first attempt with this idempotency key. Null if there was none. */
export async function findRevisionByKey(
  { prisma }: Postgres,
  request: RequestRecord,
  call: Pick<ChangeInput, 'actor' | 'key'>,
): Promise<number | null> {
  const used = await findKey(prisma, call);
  return used?.requestId === request.id ? Number(used.revision) : null;
}
