/** Reads what `?wait` needs to check whether its revision is still in effect. */
import type { Adopted, OwnRevision, Warning } from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';
import { fromJson, sql } from '@windlass/postgres/sql';
import { findKey } from './change-request.ts';
import { type ObservedStateRow, selectObservedState, toObservedState } from './read-seen.ts';
import { type ListedRevisionRow, listedRevisionColumns, toListedRevision } from './records.ts';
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
): Promise<(ListedRevision & OwnRevision) | null> {
  const found = await listAwaited(postgres, [{ request, revision }]);
  return found.get(request.id) ?? null;
}

type AwaitedRow = ListedRevisionRow & {
  readonly patch: unknown;
  readonly adopted: Adopted | null;
  readonly seen: ObservedStateRow | null;
};

/** Like `getAwaited`, for several requests. The result is by their IDs. */
export async function listAwaited(
  { hotPath }: Postgres,
  wanted: readonly { readonly request: RequestRecord; readonly revision: number }[],
): Promise<ReadonlyMap<string, ListedRevision & OwnRevision>> {
  const input = wanted.map(({ request: { id, identifier, revision: newest }, revision }) => ({
    id,
    identifier,
    newest,
    revision,
  }));
  const rows = await hotPath.$queryRaw<AwaitedRow[]>`
    SELECT ${listedRevisionColumns}, r.patch,
           (SELECT adopted FROM identifiers WHERE identifier = i.identifier) AS adopted,
           ${selectObservedState(sql`i.identifier`, sql`i.newest`, lateReadingMs)} AS seen
      FROM jsonb_to_recordset(${JSON.stringify(input)}::jsonb)
             AS i(id uuid, identifier text, newest bigint, revision bigint),
           LATERAL (SELECT * FROM revisions
                     WHERE identifier = i.identifier AND revision = i.revision AND request_id = i.id
                    OFFSET 0) r`;
  return new Map(
    rows.map(({ patch, adopted, seen, ...row }) => {
      const observed = toObservedState(seen, { identifier: row.identifier, adopted });
      return [row.requestId, { ...toListedRevision(row), patch: fromJson(patch), seen: observed }];
    }),
  );
}

export async function readWarnings(
  { prisma }: Postgres,
  identifier: string,
  revision: number,
): Promise<Warning[]> {
  const [row] = await prisma.$queryRaw<{ warnings: unknown }[]>`
    SELECT warnings FROM revisions WHERE identifier = ${identifier} AND revision = ${revision}`;
  return fromJson(row?.warnings ?? []);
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
