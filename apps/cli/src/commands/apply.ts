/**
 * `apply` reads the documents (files.ts), checks all of them (dry-run.ts), and applies one after the
 * other (rollout.ts). Then it soaks (soak.ts), or rolls back after a failure (undo.ts).
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Schemas } from '@windlass/api-client';
import { formatIdentifier, routeRoles } from '@windlass/base';
import { revisionCodes } from '@windlass/deployment-model/revision-codes';
import { ExitCode } from '@windlass/errors';
import { Failure, toFailure } from '../failure.ts';
import type { Session } from '../session.ts';
import {
  type Document,
  databaseBody,
  deploymentBody,
  findPlaceholders,
  formatDocument,
} from '../text/documents.ts';
import { finishOperation, warnIfArchiveEnds } from './databases.ts';
import { rejectIfPaused } from './deployments.ts';
import { checkFirst, createDryRun } from './dry-run.ts';
import { changeDocuments, resolveDocuments, tryEach, withPlace } from './files.ts';
import { suggestRestart } from './image.ts';
import { withoutUnmountedClaims } from './interim-warnings.ts';
import { fetchDatabase, fetchRequest } from './names.ts';
import { createUpKey, planRemovals, removeObsolete } from './preview-removal.ts';
import { type Change, finish } from './rollout.ts';
import { type SoakOptions, soak } from './soak.ts';
import { undoChanges } from './undo.ts';
import { timedOut, type WaitOptions } from './wait.ts';

export type ApplyOptions = SoakOptions & {
  readonly dryRun?: true;
  readonly rollbackOnFailure?: true;
  /** Set by `preview up`. See preview-removal.ts. */
  readonly isWholePreview?: true;
};

const READY_INTERVAL_MS = 1_000;
const neededRoles = { deployment: routeRoles.putDeployment, database: routeRoles.createDatabase };

/** Changes nothing. @throws Failure if the user's role doesn't allow `apply` for all documents */
export async function checkApply(session: Session, read: readonly Document[]): Promise<void> {
  await resolveDocuments(session, read, neededRoles);
}

export async function apply(
  given: Session,
  read: readonly Document[],
  options: ApplyOptions,
): Promise<void> {
  const session = withoutUnmountedClaims(given, read);
  const { out } = session;
  for (const { name, body } of read) session.warn(name, findPlaceholders(body));
  const documents = await resolveDocuments(session, read, neededRoles);
  const removals = options.isWholePreview ? await planRemovals(session, documents) : [];
  const dryRun = createDryRun(session, removals);
  const showDryRun = async (document: Document) => {
    const view = await dryRun(document);
    if (document.kind === 'deployment')
      rejectIfPaused(session, await fetchRequest(session, document.name), view);
    return view;
  };
  if (options.dryRun) return out.printEach(tryEach(documents, withPlace(session, showDryRun)));
  await checkFirst(session, documents, { ...options, mustCheck: removals.length > 0 }, dryRun);
  await removeObsolete(session, removals, options);
  await out.printEach(applyEach(session, documents, options));
}

async function* applyEach(session: Session, documents: readonly Document[], options: ApplyOptions) {
  const isNeeded = documents.some(({ kind }) => kind === 'deployment');
  const changes: Change[] = [];
  try {
    yield* changeDocuments(session, documents, 'applied', async (document) => {
      if (document.kind === 'database') return applyDatabase(session, document, options, isNeeded);
      const body = deploymentBody(document.body);
      const key = options.isWholePreview && { idempotencyKey: createUpKey() };
      const change = await session.api.putDeployment(document.name, body, {
        ...session.risk,
        ...key,
      });
      changes.push(change);
      // The next documents may need the new schema.
      const mustWait = change.request.spec.release !== undefined && document !== documents.at(-1);
      if (options.wait || !mustWait) return finish(session, change, options);
      return finish(session, change, { ...options, wait: true, until: 'applied' });
    });
    await soak(session, changes, options);
    suggestRestart(session, changes);
  } catch (error) {
    if (!options.rollbackOnFailure || !(error instanceof Failure)) throw error;
    if (error.podCauses) throw await undoChanges(session, changes, error, options);
    if (!Object.hasOwn(revisionCodes, error.code) || changes.length === 0) throw error;
    // For example after a failed release, where a rollback would remove the version that works.
    const note = `Nothing was rolled back, because its rollout never started.${changes.length > 1 ? ' The earlier documents stay applied.' : ''}`;
    throw new Failure(error.code, error.message, { notes: [note, ...error.notes] });
  }
}

/** @param isNeeded deployments follow, so it must be ready even with --no-wait */
async function applyDatabase(
  session: Session,
  document: Document,
  given: WaitOptions,
  isNeeded: boolean,
) {
  const { name, body } = document;
  const options = { ...given, wait: given.wait || isNeeded };
  await warnIfArchiveEnds(session, name, databaseBody(body));
  const put = await session.api.putDatabase(name, databaseBody(body));
  session.warn(name, put.warnings, 'database');
  const operations: Schemas['DatabaseOperation'][] = [];
  for (const each of put.operations) {
    try {
      operations.push(await finishOperation(session, each, options));
    } catch (error) {
      const isCorrected = put.operations.findLast(({ type }) => type === each.type) !== each;
      const expected = each.status === 'deadline' ? 'change-failed' : 'superseded';
      // It depended on a corrected operation, and the file no longer asks for it.
      const fields = Object.keys(each.change);
      const isDropped =
        each.status === 'queued' && fields.length > 0 && !fields.some((field) => field in body);
      if (!(error instanceof Failure && error.code === expected && (isCorrected || isDropped)))
        throw error;
    }
  }
  if (options.wait && (await waitUntilSettled(session, name, options)) === 'halted') {
    if (isNeeded) throw new Failure('conflict', 'The database is halted. Resume it first.');
    session.out.note(`warning: ${formatDocument(document)} is halted.`);
  }
  const steps = operations.map(({ type, status }) => `${type} ${status}`).join(', ');
  const result = steps === '' ? ` ${put.changed ? 'updated' : 'unchanged'}` : `: ${steps}`;
  const lines = [formatDocument(document) + result];
  return { data: { ...put, operations }, names: [`database/${name}`], lines };
}

/** An unchanged database may still not be ready. A degraded one counts as ready. */
async function waitUntilSettled(session: Session, name: string, options: WaitOptions) {
  const deadlineAtMs = performance.now() + options.timeout;
  for (let reported = ''; performance.now() < deadlineAtMs; await sleep(READY_INTERVAL_MS)) {
    const database = await fetchDatabase(session, name).catch((error: unknown) => {
      if (toFailure(error, session.advice).exitCode === ExitCode.TryAgain) return null;
      throw error;
    });
    const health = database?.healthStatus ?? 'unknown';
    if (health === 'healthy' || health === 'degraded' || health === 'halted') return health;
    if (health !== reported)
      session.out.note(`Waiting for database ${formatIdentifier(name)} (${health})…`);
    reported = health;
  }
  throw timedOut(session, { kind: 'database', name }, options);
}
