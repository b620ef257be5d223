/**
 * Accepts all documents of a file, or none. Workers then finish it without its client.
 *
 *     1. Validate and authorize each document.                    authorize-documents.ts
 *     2. Read what needs the cluster.                             plan-file.ts
 *     3. Rehearse: write all documents, and roll back.            write-documents.ts
 *     4. Check the rehearsed changes in the cluster.              check-documents.ts
 *     5. Write them again, with their waits, and wake the workers. this file
 *
 * So no row is locked while the cluster responds. See ADR 0108.
 */
import { mapConcurrently, newUuid } from '@windlass/base';
import type { DatabaseEntry, FileEntry } from '@windlass/deployment-model';
import {
  type FileMember,
  type FileRecord,
  findFileByKey,
  listMembers,
  recordFile,
} from '@windlass/deployment-store';
import type { Transaction } from '@windlass/postgres';
import { payloadMismatch } from '../common/use-cases/errors.ts';
import { auditRejection } from './authorize-documents.ts';
import type { FileDeps } from './dependencies.ts';
import { type Judged, judgeDocuments } from './judge-documents.ts';
import { fileLimits } from './limits.ts';
import { type FilePlan, findLeftovers, planFile } from './plan-file.ts';
import { readProgress } from './read-file.ts';
import { toFileError } from './rejections.ts';
import type { FileRequest, WrittenDatabase } from './types.ts';
import { lockDocuments, writeDocuments } from './write-documents.ts';

export type AcceptedFile = {
  readonly record: FileRecord;
  /** Empty for a retry. */
  readonly documents: readonly Judged[];
};

/** A retry with the same key returns the first file. @throws WindlassError for a rejection */
export async function applyFile(deps: FileDeps, file: FileRequest): Promise<AcceptedFile> {
  const { caller, idempotencyKey } = file.command;
  const earlier =
    idempotencyKey === null ? null : await deps.files.findFileByKey(caller.userId, file.key);
  if (earlier !== null) return toRetry(file, earlier);

  const plan = await planFile(deps, file);
  requireValid(deps, judgeDocuments(plan.rehearsal.written, plan.check).documents);
  await recordEarlierSuccesses(deps, file);
  const accepted = await deps.deployments.requests.transaction((tx) =>
    accept(deps, tx, file, plan),
  );
  for (const each of accepted.documents.filter(({ changed }) => changed)) {
    if (each.kind === 'database') deps.databases.onCommitted(each.put.database);
    if (each.kind === 'deployment') deps.deployments.onCommitted(each.request);
  }
  return accepted;
}

function toRetry({ payloadHash }: FileRequest, record: FileRecord): AcceptedFile {
  if (record.payloadHash !== payloadHash) throw payloadMismatch();
  return { record, documents: [] };
}

/** @throws WindlassError with the problems of all documents */
function requireValid(deps: FileDeps, documents: readonly Judged[]): void {
  const rejected = documents.flatMap(({ document, problems: all }) => {
    // With `rbac.dryRun: false`, the cluster denies the API what it allows the workers.
    const problems = all.filter(({ code }) => code !== 'permission-missing');
    return problems.length === 0 ? [] : { document, index: document.index, problems };
  });
  if (rejected.length === 0) return;
  for (const each of rejected) auditRejection(deps, each.document, toFileError([each]));
  throw toFileError(rejected);
}

/** A file that has succeeded is never undone, even if nobody has looked at it since. */
async function recordEarlierSuccesses(deps: FileDeps, { documents }: FileRequest): Promise<void> {
  const members = await deps.files.listMembers(listIdentifiers(documents));
  const open = new Set(
    members.flatMap(({ file, hasFileSucceeded }) => (hasFileSucceeded ? [] : file)),
  );
  await mapConcurrently([...open], fileLimits.documentsAtOnceMax, async (id) => {
    const record = await deps.files.findFile(id);
    if (record !== null) await readProgress(deps, record);
  });
}

function listIdentifiers(documents: FileRequest['documents']): string[] {
  return documents.flatMap(({ kind, name }) => (kind === 'deployment' ? name : []));
}

async function accept(
  deps: FileDeps,
  tx: Transaction,
  file: FileRequest,
  plan: FilePlan,
): Promise<AcceptedFile> {
  const { command, key, payloadHash } = file;
  const { userId } = command.caller;
  await lockDocuments(tx, file);
  // An earlier attempt of this request may have finished during the check.
  const earlier = await findFileByKey(tx, userId, key);
  if (earlier !== null) return toRetry(file, earlier);

  const { written } = await writeDocuments(deps, tx, file, plan.prepared);
  const { documents, waitLimitMs } = judgeDocuments(written, plan.check);
  requireValid(deps, documents);
  const members = await listMembers(tx, listIdentifiers(file.documents));
  const stored = {
    id: newUuid(),
    userId,
    idempotencyKey: key,
    payloadHash,
    documents: documents.flatMap((each) => toEntry(each, members) ?? []),
    leftovers: await findLeftovers(tx, file),
    checked: plan.check !== null,
  };
  const record = await recordFile(tx, stored, {
    waitLimitMs,
    sources: new Map(
      file.documents.flatMap(({ index, source }) => (source === null ? [] : [[index, source]])),
    ),
    takenOver: documents.filter(isTakenOver).map(({ document }) => document.index),
    acceptedRisk: command.acceptedRisk ?? null,
  });
  return { record, documents };
}

function isTakenOver(judged: Judged): boolean {
  return judged.kind === 'deployment' && judged.action === 'taken-over';
}

/** Null for a rejected document. */
function toEntry(judged: Judged, members: readonly FileMember[]): FileEntry | null {
  const { document, changed, waitsFor } = judged;
  const { index } = document;
  if (judged.kind === 'database') {
    const { id, name, namespace } = judged.put.database;
    const operations = listOperations(judged, document.database ?? {});
    return { kind: 'database', index, name, namespace, changed, id, operations };
  }
  if (judged.kind !== 'deployment') return null;
  const { id: request, identifier: name, namespace, revision } = judged.request;
  // After somebody else's change, the unsuccessful file is no longer what a rollback would undo.
  const continued = members.find(
    (each) =>
      each.request === request &&
      each.revision === judged.previousRevision &&
      !each.hasFileSucceeded,
  );
  const firstRevision = continued?.firstRevision ?? (changed ? revision : null);
  return {
    kind: 'deployment',
    index,
    name,
    namespace,
    changed,
    request,
    revision,
    firstRevision,
    waitsFor,
  };
}

/** Those that were open before count too, unless they have failed, and the file corrects them. */
function listOperations({ put }: WrittenDatabase, body: object): DatabaseEntry['operations'] {
  const all = [...put.earlier, ...put.added];
  return all.flatMap((operation) => {
    const { id, status, change } = operation;
    const isCorrected = all.findLast(({ type }) => type === operation.type) !== operation;
    // It depended on a corrected operation, and the file no longer asks for it.
    const fields = Object.keys(change);
    const isDropped =
      status === 'queued' && fields.length > 0 && !fields.some((field) => field in body);
    const isOptional = isCorrected || isDropped;
    return isOptional && status === 'deadline' ? [] : { id, isOptional };
  });
}
