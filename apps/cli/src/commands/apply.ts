/** `apply`. Read next: files.ts, dry-run.ts, undo.ts. */
import { formatIdentifier } from '@windlass/base';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Schemas } from '@windlass/api-client';
import { ExitCode } from '@windlass/errors';
import { Failure, toFailure } from '../failure.ts';
import type { View } from '../output.ts';
import type { Session } from '../session.ts';
import { type Document, databaseBody, deploymentBody } from '../text/documents.ts';
import { finishOperation } from './databases.ts';
import { checkDocuments, dryRunEach } from './dry-run.ts';
import { atDocument, type FileOptions, readFiles, resolveDocuments } from './files.ts';
import { fetchDatabase } from './names.ts';
import { type Change, finish } from './rollout.ts';
import { type SoakOptions, soak } from './soak.ts';
import { undoChanges } from './undo.ts';
import { timedOut, type WaitOptions } from './wait.ts';

export type ApplyOptions = SoakOptions &
  FileOptions & { readonly dryRun?: true; readonly rollbackOnFailure?: true };

const READY_INTERVAL_MS = 1_000;

/** By command. All contexts get the same documents, even if a file changes during a soak. */
const documentsRead = new WeakMap<ApplyOptions, readonly Document[]>();

export async function apply(session: Session, options: ApplyOptions): Promise<void> {
  const read = documentsRead.get(options) ?? (await readFiles(session, options));
  documentsRead.set(options, read);
  const documents = await resolveDocuments(session, read);
  if (options.dryRun) return session.out.printEach(dryRunEach(session, documents));
  await checkDocuments(session, documents, options);
  await session.out.printEach(applyEach(session, documents, options));
}

async function* applyEach(session: Session, documents: readonly Document[], options: ApplyOptions) {
  const hasDeployments = documents.some(({ kind }) => kind === 'deployment');
  const changes: Change[] = [];
  const applyDocument = async (document: Document): Promise<View> => {
    const { kind, name, body } = document;
    if (kind === 'deployment') {
      const change = await session.api.putDeployment(name, deploymentBody(body));
      changes.push(change);
      return finish(session, change, options);
    }
    const wait = options.wait || hasDeployments;
    const view = await putDatabase(session, document, { ...options, wait });
    if (wait && (await waitUntilSettled(session, name, options)) === 'halted') {
      if (hasDeployments) throw new Failure('conflict', 'The database is halted. Resume it first.');
      session.out.note(`warning: database ${formatIdentifier(name)} is halted.`);
    }
    return view;
  };
  try {
    for (const each of documents) yield await atDocument(session, each, () => applyDocument(each));
    await soak(session, changes, options);
  } catch (error) {
    const isUndone = options.rollbackOnFailure && error instanceof Failure && error.isDegraded;
    throw isUndone ? await undoChanges(session, changes, error, options) : error;
  }
}

async function putDatabase(session: Session, { name, body }: Document, options: WaitOptions) {
  const put = await session.api.putDatabase(name, databaseBody(body));
  const operations: Schemas['DatabaseOperation'][] = [];
  for (const each of put.operations) operations.push(await finishOperation(session, each, options));
  const steps = operations.map(({ type, status }) => `${type} ${status}`).join(', ');
  const result = steps === '' ? ` ${put.changed ? 'updated' : 'unchanged'}` : `: ${steps}`;
  const lines = [`database ${formatIdentifier(name)}${result}`];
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
