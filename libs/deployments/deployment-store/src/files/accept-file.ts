/**
 * The steps of accepting a file that a single change doesn't have. The API calls them in one
 * transaction. "Locks" in docs/schema.md has the order of its locks.
 */
import { compareText } from '@windlass/base';
import type { DeploymentEntry, Waiting } from '@windlass/deployment-model';
import { lockName, type Queryable, toInterval, toStrictJson } from '@windlass/postgres/sql';
import type { Scope } from '@windlass/team-model';
import { inScope } from '@windlass/team-store/sql';
import type { LockedRequest } from '../requests/locked-request.ts';
import type { FileMember, FileRecord, Leftover } from './files.ts';

/** Files that share a namespace take turns, so one of them is the later one for all its documents. */
export async function lockNamespaces(tx: Queryable, namespaces: readonly string[]): Promise<void> {
  for (const each of [...new Set(namespaces)].sort(compareText))
    await lockName(tx, `files ${each}`);
}

/** In the order of their names, like the statement that finishes revisions. */
export async function lockRequests(
  tx: Queryable,
  scope: Scope,
  identifiers: readonly string[],
): Promise<void> {
  await tx.$executeRaw`
    SELECT FROM deployment_requests q
     WHERE q.id = ANY(ARRAY(SELECT request_id FROM identifiers WHERE identifier = ANY(${identifiers}::text[])))
       AND ${inScope('q', scope)}
     ORDER BY q.identifier FOR NO KEY UPDATE`;
}

/** Frees a deployment's name, hosts and quota. Only for a transaction that is rolled back. */
export async function assumeDeleted(
  tx: Queryable,
  { record, counted, holderId }: LockedRequest,
): Promise<void> {
  if (holderId === null) return;
  await tx.$executeRaw`
    WITH released AS (UPDATE identifiers SET released_at = now() WHERE identifier = ${record.identifier})
    UPDATE users SET deployments = deployments - ${counted.deployments}, replicas = replicas - ${counted.replicas}
     WHERE id = ${holderId}`;
}

/** Omits the deployments that no file has had. */
export function listMembers(
  client: Queryable,
  identifiers: readonly string[],
): Promise<FileMember[]> {
  return client.$queryRaw<FileMember[]>`
    SELECT m.identifier, m.request_id AS request, m.file_id AS file, m.revision::int,
           m.first_revision::int AS "firstRevision", f.succeeded_at IS NOT NULL AS "hasFileSucceeded"
      FROM file_members m JOIN files f ON f.id = m.file_id
     WHERE m.identifier = ANY(${identifiers}::text[])`;
}

type LeftoverSearch = {
  /** One that ends in a slash is a folder, and stands for the files directly in it. */
  readonly sources: readonly string[];
  readonly namespaces: readonly string[];
  /** The identifiers that the file has. */
  readonly kept: readonly string[];
};

/** As many as a file can have. */
const leftoversMax = 500;

/** The deployments that were last applied from these sources, and aren't being deleted. */
export async function listLeftovers(
  tx: Queryable,
  scope: Scope,
  { sources, namespaces, kept }: LeftoverSearch,
): Promise<Leftover[]> {
  if (sources.length === 0) return [];
  return tx.$queryRaw<Leftover[]>`
    SELECT m.identifier AS name, m.namespace, m.source
      FROM file_members m
      JOIN identifiers x
        ON x.identifier = m.identifier AND x.request_id = m.request_id AND x.released_at IS NULL
      JOIN deployment_requests q ON q.id = m.request_id
     WHERE m.namespace = ANY(${namespaces}::text[]) AND m.identifier <> ALL(${kept}::text[])
       AND ARRAY[m.source, regexp_replace(m.source, '[^/]*$', '')] && ${sources}::text[]
       AND (q.type <> 'DELETE' OR q.status = 'FAILURE') AND ${inScope('q', scope)}
     ORDER BY m.identifier
     LIMIT ${leftoversMax}`;
}

type NewFile = Omit<FileRecord, 'createdAt' | 'deadline' | 'succeededAt'>;

type FileDetails = {
  readonly waitLimitMs: number;
  /** By the document's index. Without one, a deployment keeps that of its last file. */
  readonly sources: ReadonlyMap<number, string>;
  /** The indexes of the documents whose revision waited for an earlier file's documents until now. */
  readonly takenOver: readonly number[];
  readonly acceptedRisk: string | null;
};

/** Most files have succeeded by then, and their client has recorded that. */
const firstCheckMs = 2_000;

/** Stores the record, and holds back the revisions that have prerequisites. */
export async function recordFile(
  tx: Queryable,
  file: NewFile,
  details: FileDetails,
): Promise<FileRecord> {
  const deployments = file.documents.filter((each) => each.kind === 'deployment');
  const waiting = deployments.filter(
    ({ index, waitsFor }) => waitsFor.length > 0 || details.takenOver.includes(index),
  );
  const [row] = await tx.$queryRaw<[Pick<FileRecord, 'createdAt' | 'deadline'>]>`
    INSERT INTO files (id, user_id, idempotency_key, payload_hash, documents, leftovers, checked, deadline, check_at)
    VALUES (${file.id}, ${file.userId}, ${file.idempotencyKey}, ${file.payloadHash},
            ${toStrictJson(file.documents)}::jsonb, ${toStrictJson(file.leftovers)}::jsonb, ${file.checked},
            now() + ${toInterval(details.waitLimitMs)}, now() + ${toInterval(waiting.length > 0 ? 0 : firstCheckMs)})
    RETURNING created_at AS "createdAt", deadline`;
  await saveMembers(tx, file, details, deployments);
  if (waiting.length > 0) await holdRevisions(tx, file, details, waiting);
  return { ...file, ...row, succeededAt: null };
}

async function saveMembers(
  tx: Queryable,
  file: NewFile,
  { sources }: FileDetails,
  deployments: readonly DeploymentEntry[],
) {
  const rows = deployments.map((each) => ({ ...each, source: sources.get(each.index) }));
  await tx.$executeRaw`
    INSERT INTO file_members AS m (identifier, namespace, request_id, file_id, source, revision, first_revision)
    SELECT name, namespace, request, ${file.id}, source, revision, "firstRevision"
      FROM jsonb_to_recordset(${toStrictJson(rows)}::jsonb) AS i(
        name text, namespace text, request uuid, source text, revision bigint, "firstRevision" bigint)
    ON CONFLICT (identifier) DO UPDATE
       SET namespace = excluded.namespace, request_id = excluded.request_id, file_id = excluded.file_id,
           source = coalesce(excluded.source, CASE WHEN m.request_id = excluded.request_id THEN m.source END),
           revision = excluded.revision, first_revision = excluded.first_revision, cancelled_at = NULL`;
}

/**
 * A waiting revision has a lease that never expires. So the queue, the sweeper and the alert for
 * stalled revisions pass over it, and it uses up no attempts.
 */
async function holdRevisions(
  tx: Queryable,
  file: NewFile,
  { acceptedRisk }: FileDetails,
  entries: readonly DeploymentEntry[],
) {
  const rows = entries.map(({ name, revision, waitsFor }) => {
    const waiting: Waiting = { file: file.id, prerequisites: waitsFor };
    return { name, revision, waiting };
  });
  await tx.$executeRaw`
    UPDATE revisions r
       SET waits_for = i.waiting, leased_by = 'prerequisites', leased_until = '9999-01-01',
           accepted_risk = ${acceptedRisk}
      FROM jsonb_to_recordset(${toStrictJson(rows)}::jsonb) AS i(name text, revision bigint, waiting jsonb)
     WHERE r.identifier = i.name AND r.revision = i.revision`;
}
