/** Reads how far a file is, with the same few queries for any number of documents. */
import {
  type DatabaseEntry,
  type DatabaseProgress,
  type DeploymentEntry,
  type FileEntry,
  type FileFacts,
  type FileState,
  type FileVerdicts,
  getFileState,
  judgeDocuments,
} from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';
import type { Model } from '@windlass/postgres/sql';
import {
  type DeploymentRow,
  deploymentColumns,
  deploymentTables,
  toDeploymentRecord,
} from '../requests/deployment-record.ts';
import { listAwaited } from '../requests/get-awaited.ts';
import { requestColumns, toRequestRecord } from '../requests/records.ts';
import type { FileRecord, StoredProgress } from './files.ts';

type ProgressSources<Database> = {
  readonly files: {
    readonly readDeployments: (
      file: string,
      entries: readonly DeploymentEntry[],
    ) => Promise<ReadonlyMap<number, StoredProgress>>;
    readonly markSucceeded: (file: string) => Promise<Date | null>;
  };
  readonly databases: {
    /** By the database's ID. */
    readonly readProgress: (
      entries: readonly DatabaseEntry[],
    ) => Promise<ReadonlyMap<string, Database>>;
  };
};

type StoredFacts<Database> = Pick<FileFacts, 'nowMs'> & {
  readonly deployments: ReadonlyMap<number, StoredProgress>;
  readonly databases: ReadonlyMap<number, Database>;
};

export type FileProgress<Database> = {
  readonly file: FileRecord;
  readonly facts: StoredFacts<Database>;
  readonly verdicts: FileVerdicts;
  readonly state: FileState;
};

/** Whoever first sees that the file has succeeded records that, before they report it. */
export async function readFileProgress<Database extends DatabaseProgress>(
  sources: ProgressSources<Database>,
  file: FileRecord,
): Promise<FileProgress<Database>> {
  const facts = await readFileFacts(sources, file, file.documents);
  const verdicts = judgeDocuments(file, facts);
  const state = getFileState(verdicts);
  const isNews = state === 'succeeded' && file.succeededAt === null;
  const succeededAt = isNews ? await sources.files.markSucceeded(file.id) : file.succeededAt;
  return { file: { ...file, succeededAt }, facts, verdicts, state };
}

/** @param entries the documents to read */
export async function readFileFacts<Database extends DatabaseProgress>(
  sources: ProgressSources<Database>,
  file: FileRecord,
  entries: readonly FileEntry[],
): Promise<StoredFacts<Database>> {
  const ofDeployments = entries.filter((each) => each.kind === 'deployment');
  const ofDatabases = entries.filter((each) => each.kind === 'database');
  const deployments = await sources.files.readDeployments(file.id, ofDeployments);
  const byId = await sources.databases.readProgress(ofDatabases);
  const databases = new Map<number, Database>();
  for (const { index, id } of ofDatabases) {
    const found = byId.get(id);
    if (found !== undefined) databases.set(index, found);
  }
  return { deployments, databases, nowMs: Date.now() };
}

type RequestRow = Model.RequestRow &
  Pick<StoredProgress, 'applied' | 'earlierRevision' | 'isInLaterFile'>;

/** By the document's index. Omits a deployment whose history was deleted. */
export async function readDeployments(
  postgres: Postgres,
  file: string,
  entries: readonly DeploymentEntry[],
): Promise<ReadonlyMap<number, StoredProgress>> {
  if (entries.length === 0) return new Map();
  const requests = await readRequests(postgres, file, entries);
  const rows = await postgres.hotPath.$queryRaw<DeploymentRow[]>`
    SELECT ${deploymentColumns} FROM ${deploymentTables}
     WHERE d.identifier = ANY(${entries.map(({ name }) => name)}::text[]) AND NOT d.tombstone`;
  const found = entries.flatMap((entry) => {
    const row = requests.get(entry.request);
    if (row === undefined) return [];
    const { applied, earlierRevision, isInLaterFile, ...request } = row;
    return { entry, applied, earlierRevision, isInLaterFile, request: toRequestRecord(request) };
  });
  const wanted = found.map(({ request, entry }) => ({ request, revision: entry.revision }));
  const awaited = await listAwaited(postgres, wanted);
  const observed = new Map(rows.map((row) => [row.identifier, row]));
  return new Map(
    found.map(({ entry, request: record, ...versions }) => {
      const own = awaited.get(record.id) ?? null;
      const row = observed.get(record.identifier);
      const deployment = row?.requestId === record.id ? toDeploymentRecord(row) : null;
      return [entry.index, { record, own, deployment, warnings: own?.warnings ?? [], ...versions }];
    }),
  );
}

/**
 * If an earlier run of the file has created the deployment, nothing precedes `firstRevision`. A
 * file that has changed it since then returns to what that run has left.
 */
async function readRequests(
  { hotPath }: Postgres,
  file: string,
  entries: readonly DeploymentEntry[],
) {
  const input = entries.map(({ request, firstRevision, revision, changed }) => ({
    request,
    first: firstRevision,
    own: changed ? revision : null,
  }));
  const rows = await hotPath.$queryRaw<RequestRow[]>`
    SELECT ${requestColumns},
           (SELECT jsonb_build_object('revision', r.revision, 'image', r.spec -> 'image') FROM revisions r
             WHERE r.identifier = q.identifier AND r.request_id = q.id AND r.status = 'SUCCESS'
             ORDER BY r.revision DESC LIMIT 1) AS applied,
           (SELECT coalesce(max(r.revision) FILTER (WHERE r.revision < i.first), max(r.revision))::int
              FROM revisions r
             WHERE r.identifier = q.identifier AND r.request_id = q.id AND r.status = 'SUCCESS'
               AND r.revision < greatest(i.first, i.own) AND m.file_id = ${file}) AS "earlierRevision",
           m.file_id IS DISTINCT FROM ${file} AS "isInLaterFile"
      FROM jsonb_to_recordset(${JSON.stringify(input)}::jsonb) AS i(request uuid, first bigint, own bigint),
           LATERAL (SELECT * FROM request_records WHERE id = i.request OFFSET 0) q
      LEFT JOIN LATERAL (SELECT file_id FROM file_members WHERE identifier = q.identifier OFFSET 0) m ON true`;
  return new Map(rows.map((row) => [row.id, row]));
}
