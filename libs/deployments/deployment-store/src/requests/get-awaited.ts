/** Reads what `?wait` needs to check whether its revision is still in effect. */
import type { Postgres } from '@windlass/postgres';
import { fromJson, queryOne } from '@windlass/postgres/sql';
import { getAdopted } from './adopted.ts';
import { findKey } from './change-request.ts';
import { readObservedState } from './read-seen.ts';
import { type ListedRevisionRow, listedRevisionColumns, toListedRevision } from './records.ts';
import type { ChangeInput, RequestRecord, RequestStore } from './requests.ts';

/** An observation from before a repair can be recorded just after it. That must not fail a wait. */
const lateReadingMs = 2_000;

export async function getAwaited(
  postgres: Postgres,
  request: RequestRecord,
  revision: number,
): ReturnType<RequestStore['getAwaited']> {
  const { prisma } = postgres;
  const { id, identifier } = request;
  type Row = ListedRevisionRow & { readonly patch: unknown };
  const [row, adopted] = await Promise.all([
    queryOne<Row>(prisma, revisionStatement, identifier, revision, id),
    getAdopted(postgres, identifier),
  ]);
  if (row === null) return null;
  const seen = await readObservedState(
    prisma,
    { identifier, adopted },
    request.revision,
    lateReadingMs,
  );
  return { ...toListedRevision(row), patch: fromJson(row.patch), seen };
}

const revisionStatement = `
SELECT ${listedRevisionColumns}, r.patch FROM revisions r
 WHERE r.identifier = $1 AND r.revision = $2 AND r.request_id = $3`;

export async function findRevisionByKey(
  { prisma }: Postgres,
  request: RequestRecord,
  call: Pick<ChangeInput, 'actor' | 'key'>,
): Promise<number | null> {
  const used = await findKey(prisma, call);
  return used?.requestId === request.id ? Number(used.revision) : null;
}
