/**
 * `apply` reads the documents (files.ts), and sends them in one request (send-file.ts). The server
 * finishes the file. The command only follows it (follow-file.ts), gives the verdict
 * (file-verdict.ts), and then soaks (soak.ts) or rolls back (undo.ts).
 */

import { bodyOf } from '@windlass/api-client';
import { raceDeadline, required } from '@windlass/base';
import { routeRoles } from '@windlass/team-model';
import { combineFailures, Failure } from '../../failure.ts';
import type { View } from '../../output.ts';
import type { Session } from '../../session.ts';
import {
  assertAllSet,
  type Document,
  databaseBody,
  findPlaceholders,
} from '../../text/documents.ts';
import {
  type AppliedFile,
  formatName,
  isDatabase,
  isDeployment,
  listVersions,
} from '../../text/file-progress.ts';
import { describeKeptFields } from '../../text/kept-fields.ts';
import { warnIfArchiveEnds } from '../databases/databases.ts';
import { suggestRestart } from '../deployments/image.ts';
import { type SoakOptions, soak } from '../deployments/soak.ts';
import { withId } from '../names.ts';
import { listObsolete, removeObsolete } from '../previews/preview-removal.ts';
import { withInterruptText } from '../wait.ts';
import { printDryRun } from './dry-run.ts';
import { findFailures, listChanges, toSoakVerdict, toViews, type Verdict } from './file-verdict.ts';
import { type FileOptions, resolveDocuments } from './files.ts';
import { followFile } from './follow-file.ts';
import { checkFile, noteLeftovers, type Outgoing, sendFile, toOutgoing } from './send-file.ts';
import { undoFile } from './undo.ts';

export type ApplyOptions = SoakOptions &
  FileOptions & {
    readonly dryRun?: true;
    readonly rollbackOnFailure?: true;
    /** Set by `preview up`. See preview-removal.ts. */
    readonly isWholePreview?: true;
  };

/** For the last read before the command ends. A pipeline kills it soon after its signal. */
const LAST_READ_MS = 3_000;
const neededRoles = { deployment: routeRoles.putDeployment, database: routeRoles.createDatabase };

/** Changes nothing. @throws Failure if the user's role doesn't allow `apply` for all documents */
export async function checkApply(session: Session, read: readonly Document[]): Promise<void> {
  assertAllSet(read);
  await resolveDocuments(session, read, neededRoles);
}

export async function apply(
  session: Session,
  read: readonly Document[],
  options: ApplyOptions,
): Promise<void> {
  assertAllSet(read);
  for (const { name, body } of read) session.warn(name, findPlaceholders(body));
  const documents = await resolveDocuments(session, read, neededRoles);
  const outgoing = await toOutgoing(session, documents, options);
  for (const { kind, name, body } of documents) {
    if (kind === 'database') await warnIfArchiveEnds(session, name, databaseBody(body));
  }
  if (options.dryRun) return printDryRun(session, documents, await checkFile(session, outgoing));
  const obsolete = options.isWholePreview ? await listObsolete(session, documents) : [];
  await removeObsolete(session, outgoing, obsolete, options);
  await session.out.printEach(await release(session, outgoing, options));
}

/** Each way out of here, including a signal, says what is on which version. */
async function release(given: Session, outgoing: Outgoing, options: ApplyOptions): Promise<View[]> {
  const sending = sendFile(given, outgoing, options);
  using waiting = withInterruptText(given, () => describeInterruption(given, sending, options));
  const { session } = waiting;
  const accepted = await sending;
  try {
    noteKeptFields(session, outgoing, accepted);
    if (!options.wait) return toViews(session, accepted, options);
    const followed = await followFile(session, accepted, options);
    const { file } = followed;
    const changes = listChanges(file);
    const verdict =
      (await findFailures(session, outgoing.documents, followed)) ??
      (await soak(session, changes, options).then(() => null, toSoakVerdict.bind(null, session)));
    if (verdict !== null) throw await conclude(session, file, verdict, options);
    // A repeated run changes nothing, but may have followed the rollouts of the first one.
    if (accepted.state === 'succeeded') suggestRestart(session, changes);
    return toViews(session, file, options);
  } finally {
    noteLeftovers(session, accepted.leftovers);
  }
}

function noteKeptFields({ out }: Session, outgoing: Outgoing, { documents }: AppliedFile): void {
  for (const each of documents.filter(isDatabase)) {
    const { database, operations } = each.result;
    if (operations.some(({ type }) => type === 'create')) continue;
    const kept = describeKeptFields(outgoing.documents[each.index]?.body ?? {}, database);
    if (kept !== null) out.note(`${formatName(each)} keeps what the file omits (${kept}).`);
  }
}

/** Rolls back if requested, and returns the error of the command. */
async function conclude(
  session: Session,
  followed: AppliedFile,
  verdict: Verdict,
  options: ApplyOptions,
): Promise<Failure> {
  const { failures } = verdict;
  const file = await readLast(session, followed);
  const undone = options.rollbackOnFailure
    ? await undoFile(session, file.value, verdict, options)
    : null;
  const last = undone?.hasChanged ? await readLast(session, file.value) : file;
  const isClosed = failures.some(({ code }) => code === 'preview-closed');
  const summary = isClosed
    ? []
    : [...(undone?.notes ?? []), ...listVersions(last.value, last.isCurrent)];
  // After a rollback, the next steps and the number of ready pods are out of date.
  const toNotes = (each: Failure) =>
    undone?.hasChanged ? (each.podCauses ?? each.notes) : each.notes;
  const explained = failures.map((each, position) => {
    const notes = position === failures.length - 1 ? [...toNotes(each), ...summary] : toNotes(each);
    return new Failure(each.code, each.message, { errors: each.errors, notes });
  });
  return required(combineFailures(explained), 'a failure');
}

/** Falls back on the known state if the API doesn't respond in time. */
async function readLast({ api }: Session, known: AppliedFile) {
  const init = { ...withId(known.id), signal: AbortSignal.timeout(LAST_READ_MS) };
  const latest = await bodyOf(api.GET('/api/v1/files/{id}', init)).catch(() => null);
  return { value: latest ?? known, isCurrent: latest !== null };
}

async function describeInterruption(
  session: Session,
  sending: Promise<AppliedFile>,
  { rollbackOnFailure }: ApplyOptions,
): Promise<string> {
  const accepted = await raceDeadline(
    sending.catch(() => null),
    LAST_READ_MS,
    () => null,
  );
  if (accepted === null)
    return 'Stopped before the API confirmed the file. Either all of it continues in the background, or nothing was changed. To find out, repeat this command.';
  const { value, isCurrent } = await readLast(session, accepted);
  const next = rollbackOnFailure ? 'follow it, and to roll it back if it fails' : 'follow it';
  const hasRelease = value.documents.filter(isDeployment).some(({ result }) => result.spec.release);
  const retry = hasRelease ? ' If a release has failed by then, that runs it again.' : '';
  const text = `Stopped waiting. The whole file continues in the background. To ${next}, repeat this command.${retry}`;
  return [text, ...listVersions(value, isCurrent)].join('\n  ');
}
