/** The result of `apply`: a line for each document, or the reasons why the file has not succeeded. */
import type { WaitedRequest } from '@windlass/api-client';
import { formatAge, formatNames } from '@windlass/base';
import { Failure, toFailure } from '../../failure.ts';
import type { View } from '../../output.ts';
import type { Session } from '../../session.ts';
import type { Document } from '../../text/documents.ts';
import {
  type AppliedFile,
  type FileDatabase,
  type FileDeployment,
  type FileDocument,
  formatName,
  isDatabase,
  isDeployment,
} from '../../text/file-progress.ts';
import { commandLine } from '../../text/next-steps.ts';
import { explainOperation } from '../databases/databases.ts';
import {
  type Change,
  describeResult,
  throwIfFailed,
  toAcceptedView,
  toResultView,
} from '../deployments/rollout.ts';
import { inNamespace } from '../names.ts';
import type { WaitOptions } from '../wait.ts';
import { locate } from './files.ts';
import { type Followed, isInProgress } from './follow-file.ts';

export type Verdict = {
  readonly failures: readonly Failure[];
  /** Why a rollback wouldn't help. Null if it may. */
  readonly objection: string | null;
};

/** Each one reads a diagnosis and a log. The list of versions has the others. */
const EXPLAINED_MAX = 5;

export function listChanges({ documents }: AppliedFile): Change[] {
  return documents.filter(isDeployment).map(toChange);
}

function toChange({ result, changed, versions: { revision } }: FileDeployment): Change {
  const { waited: _waited, ...request } = result;
  // The request shows its newest revision, which may be a later scale.
  const operation = request.revision === revision ? request.operation : 'UPDATE';
  return { request: { ...request, revision, operation }, changed };
}

function toWaited({ result }: FileDeployment): WaitedRequest {
  return { ...result, waited: result.waited ?? { outcome: 'timeout' } };
}

/** For a file that has succeeded, or with --no-wait. */
export function toViews(
  session: Session,
  { documents }: AppliedFile,
  { wait }: WaitOptions,
): View[] {
  return documents.flatMap((each) => {
    if (isDatabase(each)) return toDatabaseView(session, each);
    if (!isDeployment(each)) return [];
    if (!wait) return toAcceptedView(toChange(each));
    return toResultView(inNamespace(session, each.namespace), toChange(each), toWaited(each));
  });
}

function toDatabaseView({ out }: Session, document: FileDatabase): View {
  const { name, changed, result, warnings } = document;
  if (result.database.healthStatus === 'halted')
    out.note(`warning: ${formatName(document)} is halted.`);
  const operations = result.operations.filter(({ status }) => status !== 'superseded');
  for (const { reason } of operations) if (reason !== '') out.note(reason);
  const steps = operations.map(({ type, status }) => `${type} ${status}`).join(', ');
  const text = steps === '' ? ` ${changed ? 'updated' : 'unchanged'}` : `: ${steps}`;
  const data = { ...result, operations, changed, ...(warnings.length > 0 && { warnings }) };
  return { data, names: [`database/${name}`], lines: [formatName(document) + text] };
}

/** Null if the file has succeeded. */
export async function findFailures(
  session: Session,
  sent: readonly Document[],
  { file, timeoutMs, error }: Followed,
): Promise<Verdict | null> {
  if (file.state === 'succeeded') return null;
  const culprits = listCulprits(file);
  if (culprits.length > 0 && (error === null || file.state === 'failed'))
    return judgeCulprits(session, sent, culprits);
  const failure = error ?? describeTimeout(session, file, timeoutMs);
  return {
    failures: [failure],
    objection: 'the file has not failed, and continues in the background',
  };
}

/** Explains a few at a time, until it finds one whose own change is at fault. */
async function judgeCulprits(
  session: Session,
  sent: readonly Document[],
  culprits: readonly FileDocument[],
): Promise<Verdict> {
  const first = culprits.slice(0, EXPLAINED_MAX);
  const failures = await Promise.all(
    first.map(async (each) => {
      const failure = await explain(session, each).catch((thrown: unknown) =>
        toFailure(thrown, session.advice),
      );
      const document = sent[each.index];
      return document === undefined ? failure : locate(failure, document);
    }),
  );
  const verdict = { failures, objection: findObjection(first, failures) };
  if (verdict.objection === null || first.length === culprits.length) return verdict;
  const later = await judgeCulprits(session, sent, culprits.slice(EXPLAINED_MAX));
  return later.objection === null ? later : verdict;
}

/**
 * Those that have failed by themselves. An unchanged deployment only counts once nothing is left
 * that could repair it, or else the command has merely timed out.
 */
function listCulprits({ documents }: AppliedFile): FileDocument[] {
  const failed = documents.filter(({ state }) => state === 'failed');
  const causes = failed.filter((each) => !isFollowUp(each));
  if (failed.length > 0) return causes.length > 0 ? causes : failed;
  if (documents.some(isInProgress)) return [];
  return documents.filter(isDeployment).filter(({ state }) => state === 'unhealthy');
}

function isFollowUp(document: FileDocument): boolean {
  return isDeployment(document) && document.result.waited?.code === 'prerequisite-failed';
}

/** Throws or returns the same error as a command that changes only this resource. */
async function explain(anywhere: Session, document: FileDocument): Promise<Failure> {
  const session = inNamespace(anywhere, document.namespace);
  if (isDatabase(document)) {
    const failed = document.result.operations.find(({ id }) => id === document.failedOperation);
    if (failed !== undefined) return explainOperation(session, failed);
  }
  if (isDeployment(document)) {
    await throwIfFailed(session, toChange(document), toWaited(document));
    describeResult(session, toChange(document), toWaited(document));
  }
  return new Failure('superseded', `The ${formatName(document)} was deleted in the meantime.`);
}

function findObjection(
  culprits: readonly FileDocument[],
  failures: readonly Failure[],
): string | null {
  const objections = failures.map(({ code, externalCause }, position) => {
    if (externalCause !== undefined && culprits[position]?.kind === 'deployment')
      return describeExternalCause(externalCause);
    if (code === 'conflict') return 'the new version is not at fault';
    const culprit = culprits[position];
    const isReplaced =
      code === 'superseded' &&
      culprit !== undefined &&
      isDeployment(culprit) &&
      culprit.result.operation === 'UPDATE';
    return isReplaced ? 'a later change may need the new version of the others' : null;
  });
  return objections.includes(null) ? null : (objections[0] ?? null);
}

export function toSoakVerdict({ advice }: Session, error: unknown): Verdict {
  const failure = toFailure(error, advice);
  const { podCauses, externalCause } = failure;
  if (podCauses === null) return { failures: [failure], objection: 'the pods have not failed' };
  const objection = externalCause === undefined ? null : describeExternalCause(externalCause);
  return { failures: [failure], objection };
}

function describeExternalCause(cause: string): string {
  return `the pods fail because of a ${cause}, so a rollback is unlikely to help`;
}

function describeTimeout(
  { endpoint }: Session,
  { documents }: AppliedFile,
  timeoutMs: number,
): Failure {
  const unfinished = documents.filter(({ state }) => state !== 'done');
  const started = unfinished.filter(({ state }) => state !== 'waiting');
  const blockers = started.length > 0 ? started : unfinished;
  const text = `Timed out after ${formatAge(timeoutMs)} waiting for ${formatNames(blockers.map(formatName), EXPLAINED_MAX)}.`;
  const notes = blockers.slice(0, 1).map(({ kind, name, namespace }) => {
    const command = commandLine({ ...endpoint, namespace }, 'why', { kind, name });
    return `The change continues in the background. To check on it, run: ${command}`;
  });
  return new Failure('timeout', text, { notes });
}
