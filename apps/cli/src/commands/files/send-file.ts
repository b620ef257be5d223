/** Sends the documents of `apply` in one request, and turns its rejection into one error for each. */
import { ApiProblem, bodyOf, type Schemas } from '@windlass/api-client';
import { formatNames, newUuid } from '@windlass/base';
import { formatIdentifier, shortName } from '@windlass/team-model';
import { Failure, throwIfAny } from '../../failure.ts';
import type { Session } from '../../session.ts';
import type { Document } from '../../text/documents.ts';
import type { AppliedFile } from '../../text/file-progress.ts';
import { formatSteps } from '../../text/next-steps.ts';
import { toRejection } from '../deployments/deployments.ts';
import type { WaitOptions } from '../wait.ts';
import { type FileOptions, locate } from './files.ts';
import { nameSources } from './sources.ts';

type SendOptions = FileOptions & WaitOptions & { readonly isWholePreview?: true };

/** The documents, and the request with the same indexes. */
export type Outgoing = {
  readonly documents: readonly Document[];
  readonly body: Schemas['ApplyFile'];
};

type Problem = Schemas['FileDryRun']['documents'][number]['problems'][number];
type Rejected = { readonly index: number; readonly problems: readonly Problem[] };

/** A request keeps the key of its creation, so this marks the deployments of `preview up`. */
export const UP_KEY_PREFIX = 'preview-up-';

export async function toOutgoing(
  session: Session,
  documents: readonly Document[],
  options: SendOptions,
): Promise<Outgoing> {
  const { covered, findSource } = await nameSources(session, documents, options);
  const sent = documents.map((document) => {
    const { dependsOn, ...body } = document.body;
    const source = findSource(document);
    const optional = {
      ...(dependsOn !== undefined && { dependsOn }),
      ...(source !== null && { source }),
    };
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the API checks `dependsOn`
    return {
      kind: document.kind,
      name: document.name,
      body,
      ...optional,
    } as Outgoing['body']['documents'][number];
  });
  const jobs = options.isWholePreview && { runJobs: options.runJobs ?? false };
  return { documents, body: { documents: sent, sources: covered, ...jobs } };
}

/** Its dry run. @param assumeDeleted deployments that will be deleted first */
export async function checkFile(
  session: Session,
  { documents, body }: Outgoing,
  assumeDeleted: string[] = [],
): Promise<Schemas['FileDryRun']> {
  const params = { query: { dryRun: 'server', ...session.risk } } as const;
  const call = session.api.POST('/api/v1/files', { params, body: { ...body, assumeDeleted } });
  const dryRun = await bodyOf(call).catch((error: unknown) =>
    rethrowLocated(session, documents, error),
  );
  if (!('valid' in dryRun)) throw new Error('the API ignored the dry run');
  return dryRun;
}

/** @throws Failure if any document is rejected. Then nothing was changed */
export async function sendFile(
  session: Session,
  { documents, body }: Outgoing,
  options: SendOptions,
): Promise<AppliedFile> {
  const header = { 'X-Request-ID': (options.isWholePreview ? UP_KEY_PREFIX : '') + newUuid() };
  // The worker checks each change too, so a single one can't end up half done.
  const allowUnchecked = !options.wait || documents.length === 1;
  const init = { params: { query: session.risk, header }, body: { ...body, allowUnchecked } };
  const file = await bodyOf(session.api.POST('/api/v1/files', init)).catch((error: unknown) => {
    if (!(error instanceof ApiProblem) || error.extra?.['checked'] !== false)
      return rethrowLocated(session, documents, error);
    const notes = ['Nothing was changed. To continue without checking the files, add --no-wait.'];
    throw new Failure(error.code, error.detail, { notes });
  });
  if ('valid' in file) throw new Error('the API returned a dry run that was not requested');
  if (!file.checked && documents.length > 1)
    session.out.note(
      'warning: The files were not checked first, because the cluster is unavailable or busy.',
    );
  noteFindings(session, file.documents);
  return file;
}

type Findings = Pick<
  AppliedFile['documents'][number],
  'kind' | 'name' | 'warnings' | 'suspendedJobs'
>;

export function noteFindings(session: Session, found: readonly Findings[]): void {
  for (const { kind, name, warnings } of found) session.warn(name, warnings, kind);
  const jobs = found.flatMap(({ name, suspendedJobs = [] }) =>
    suspendedJobs.map((job) => `${shortName(name)}/${job}`),
  );
  if (jobs.length === 0) return;
  session.out.note(
    `Cron jobs are suspended in a preview: ${formatNames(jobs)}. To run them on their schedule, use preview up with --run-jobs.`,
  );
}

export function noteLeftovers(
  { out, endpoint }: Session,
  leftovers: readonly Schemas['Leftover'][],
): void {
  for (const { name, source, next } of leftovers) {
    out.note(
      `Deployment ${formatIdentifier(name)} is no longer in ${source}, but was not deleted.`,
    );
    for (const step of formatSteps(next, endpoint)) out.note(`  ${step}`);
  }
}

/** @throws Failure with one error for each of these documents that has problems */
export function throwIfRejected(
  session: Session,
  documents: readonly Document[],
  rejected: readonly Rejected[],
): void {
  const inFileOrder = rejected.toSorted((left, right) => left.index - right.index);
  throwIfAny(
    inFileOrder.flatMap(({ index, problems }) => {
      const failure = toRejection(session, problems);
      const document = documents[index];
      return failure === null || document === undefined ? [] : locate(failure, document);
    }),
  );
}

function rethrowLocated(session: Session, documents: readonly Document[], error: unknown): never {
  if (error instanceof ApiProblem) throwIfRejected(session, documents, listRejected(error));
  throw error;
}

/** If the request's own schema rejects it, only the paths of the fields name the documents. */
function listRejected({ code, errors, extra }: ApiProblem): readonly Rejected[] {
  const listed = extra?.['documents'];
  if (Array.isArray(listed)) return listed;
  const problems = errors.flatMap(({ field: path, message }) => {
    const [, index, field] = /^documents\[(\d+)\]\.(?:body\.)?(.*)/s.exec(path) ?? [];
    return field === undefined ? [] : { index: Number(index), code, field, message };
  });
  const byIndex = Map.groupBy(problems, ({ index }) => index);
  return [...byIndex].map(([index, own]) => ({ index, problems: own }));
}
