/** Follows an accepted file until it has succeeded, failed or timed out, and prints its progress. */
import { ApiUnreachable, bodyOf } from '@windlass/api-client';
import { formatCount, pause } from '@windlass/base';
import { ExitCode } from '@windlass/errors';
import { formatIdentifier } from '@windlass/team-model';
import { type Failure, toFailure } from '../../failure.ts';
import type { Session } from '../../session.ts';
import {
  type AppliedFile,
  describeProgress,
  type FileDocument,
  isDatabase,
  isDeployment,
} from '../../text/file-progress.ts';
import { formatSteps } from '../../text/next-steps.ts';
import { followReleaseLog, type ReleaseLog } from '../deployments/release.ts';
import { chooseTimeoutMs } from '../deployments/rollout.ts';
import type { WaitOptions } from '../wait.ts';

export type Followed = {
  /** As it was last seen. */
  readonly file: AppliedFile;
  /** How long the command has waited since its last document started. */
  readonly timeoutMs: number;
  /** Why the API no longer shows it. */
  readonly error: Failure | null;
};

type Options = WaitOptions & { readonly rollbackOnFailure?: true };

/** The API responds as soon as the file has ended, so this is only the interval of the progress. */
const POLL_SECONDS = 2;
/** A poll is aborted this long after the timeout. */
const LAST_POLL_GRACE_MS = 5_000;
/** An API that is shutting down responds immediately, and so does one whose file has failed. */
const POLL_PAUSE_MS = 250;
/** After a failure, the others get this long to finish, so that the result shows where they end. */
const SETTLING_MS = 5_000;

export async function followFile(
  session: Session,
  accepted: AppliedFile,
  options: Options,
): Promise<Followed> {
  using report = createReport(session, accepted);
  const clock = createClock(options);
  let file = accepted;
  let error: Failure | null = null;
  for (let isFirst = true; ; isFirst = false) {
    const { leftMs, timeoutMs } = clock(file);
    const isLost = error !== null && error.exitCode !== ExitCode.TryAgain;
    if (isOver(file, options) || leftMs <= 0 || isLost) {
      if (error === null) await report.finish(file);
      return { file, timeoutMs, error };
    }
    report.show(file, isFirst);
    const startedAtMs = performance.now();
    try {
      file = await poll(session, file, leftMs);
      error = null;
    } catch (thrown) {
      if (thrown instanceof ApiUnreachable && error === null)
        session.out.note('  The API is unreachable. Retrying…');
      error = toFailure(thrown, session.advice);
    }
    if (!isOver(file, options))
      await pause(Math.max(0, startedAtMs + POLL_PAUSE_MS - performance.now()));
  }
}

/** A rollback shouldn't wait for the others, because they may be doing harm. */
function isOver({ state, documents }: AppliedFile, { rollbackOnFailure }: Options): boolean {
  if (state !== 'failed') return state === 'succeeded';
  return rollbackOnFailure === true || !documents.some(isInProgress);
}

export function isInProgress({ state }: FileDocument): boolean {
  return state === 'waiting' || state === 'applying' || state === 'starting';
}

async function poll({ api }: Session, { id }: AppliedFile, leftMs: number): Promise<AppliedFile> {
  const timeoutSeconds = Math.min(POLL_SECONDS, Math.ceil(leftMs / 1_000));
  const params = { path: { id }, query: { wait: 'rollout', timeoutSeconds } } as const;
  const signal = AbortSignal.timeout(Math.ceil(leftMs) + LAST_POLL_GRACE_MS);
  return bodyOf(api.GET('/api/v1/files/{id}', { params, signal })).catch((error: unknown) => {
    throw signal.aborted ? new ApiUnreachable('deadline', 1, error) : error;
  });
}

/** Each change gets the whole timeout. So it starts again when a wait ends, or an operation does. */
function createClock(
  options: WaitOptions,
): (file: AppliedFile) => { leftMs: number; timeoutMs: number } {
  let steps = -1;
  let timeoutMs = options.timeout;
  let deadlineAtMs = 0;
  let hasFailed = false;
  return ({ state, documents }) => {
    const nowMs = performance.now();
    const started = documents.filter((each) => each.state !== 'waiting');
    const operations = documents.filter(isDatabase).flatMap(({ result }) => result.operations);
    const count = started.length + operations.filter(({ endedAt }) => endedAt !== null).length;
    if (count > steps) {
      const busy = started.filter(isInProgress).filter(isDeployment);
      timeoutMs = Math.max(
        options.timeout,
        ...busy.map(({ result }) => chooseTimeoutMs(result, options)),
      );
      steps = count;
      if (!hasFailed) deadlineAtMs = nowMs + timeoutMs;
    }
    if (state === 'failed' && !hasFailed)
      deadlineAtMs = Math.min(deadlineAtMs, nowMs + SETTLING_MS);
    hasFailed ||= state === 'failed';
    return { leftMs: deadlineAtMs - nowMs, timeoutMs };
  };
}

/** Prints what is new: warnings, a line for each document that has moved on, and the logs of releases. */
function createReport(session: Session, accepted: AppliedFile) {
  const { out, endpoint } = session;
  const followed = new Set(
    accepted.documents
      .filter((each) => each.changed || isInProgress(each))
      .map(({ index }) => index),
  );
  const shown = new Map(
    accepted.documents
      .filter(({ state }) => state === 'done')
      .map((each) => [each.index, describeProgress(each)]),
  );
  const logs = new Map<number, ReleaseLog>();

  function followDetails({ documents }: AppliedFile): void {
    for (const each of documents.filter(isDeployment).filter(({ index }) => followed.has(index))) {
      const { index, name, state, warnings, result, versions } = each;
      session.warn(name, warnings);
      if (state === 'waiting' || logs.has(index)) continue;
      const request = { ...result, revision: versions.revision };
      logs.set(index, followReleaseLog(session, { request, changed: true }));
    }
  }

  function showProgress(document: FileDocument): void {
    const operations = isDatabase(document) ? document.result.operations : [];
    const steps = formatSteps(operations.find(({ endedAt }) => endedAt === null)?.next, endpoint);
    const line = describeProgress(document);
    if (shown.get(document.index) === line) return;
    shown.set(document.index, line);
    for (const text of [line, ...steps]) out.note(`  ${text}`);
  }

  return {
    /** At first, it only shows what waits, so that a quick rollout prints no progress. */
    show: (file: AppliedFile, isFirst: boolean) => {
      if (isFirst) out.note(describeWait(file));
      followDetails(file);
      for (const each of file.documents)
        if (!isFirst || each.state === 'waiting') showProgress(each);
    },
    finish: async (file: AppliedFile) => {
      followDetails(file);
      const ended = file.documents.filter(
        ({ state }) => state !== 'waiting' && state !== 'applying',
      );
      await Promise.all(ended.map(async ({ index }) => logs.get(index)?.finish()));
    },
    [Symbol.dispose]: () => {
      for (const log of logs.values()) log.stop();
    },
  };
}

function describeWait({ documents }: AppliedFile): string {
  const open = documents.filter(({ state }) => state !== 'done');
  const [only] = open;
  if (open.length === 1 && only !== undefined && isDeployment(only))
    return `Waiting for revision ${only.versions.revision} of ${formatIdentifier(only.name)}…`;
  return `Waiting for ${formatCount(open.length, 'document')}…`;
}
