/** Shows the log of a release while a change waits for it, and the warning of a rollback. */
import type { Schemas, WaitedRequest } from '@windlass/api-client';
import { pause } from '@windlass/base';
import { toFailure } from '../../failure.ts';
import type { Session } from '../../session.ts';
import { formatSteps, quote } from '../../text/next-steps.ts';
import { followRun } from '../pods/follow-run.ts';

type Change = { readonly request: Schemas['DeploymentRequest']; readonly changed: boolean };
type Revision = Schemas['Revision'];

type Signals = {
  /** The wait for the change is over. One last check finds a release that was too short to see. */
  readonly waitEnded: AbortSignal;
  /** The command no longer waits for the log. */
  readonly stopped: AbortSignal;
};

const POLL_INTERVAL_MS = 500;
/** How long the rest of the log may delay the result of the change. */
const LOG_GRACE_MS = 15_000;
/** Only the newest revisions can be open, so the first page is usually enough. */
const REVISIONS_PER_PAGE = 5;

export type ReleaseLog = {
  /** Call it once the change has a result. Resolves when the rest of the log is printed. */
  readonly finish: () => Promise<void>;
  readonly stop: () => void;
};

/** Prints the logs on stderr until `waiting` has settled. */
export async function withReleaseCommandLog(
  session: Session,
  change: Change,
  waiting: Promise<WaitedRequest>,
): Promise<WaitedRequest> {
  const log = followReleaseLog(session, change);
  try {
    const result = await waiting;
    if (result.waited.outcome !== 'timeout') await log.finish();
    return result;
  } finally {
    log.stop();
  }
}

/** Does nothing for a spec without a release. A problem with a log never fails the command. */
export function followReleaseLog(session: Session, change: Change): ReleaseLog {
  if (change.request.spec.release === undefined)
    return { finish: async () => undefined, stop: () => undefined };
  const waitEnded = new AbortController();
  const stopped = new AbortController();
  const signals = { waitEnded: waitEnded.signal, stopped: stopped.signal };
  const following = followReleases(session, change, signals).catch((error: unknown) => {
    if (stopped.signal.aborted) return;
    const { message } = toFailure(error, session.advice);
    session.out.note(`warning: The log of the release is unavailable. ${message}`);
  });
  return {
    finish: async () => {
      waitEnded.abort();
      await Promise.race([following, pause(LOG_GRACE_MS, stopped.signal)]);
    },
    stop: () => {
      waitEnded.abort();
      stopped.abort();
    },
  };
}

/** Prints each release once: those that the change is queued behind, and then its own. */
async function followReleases(
  session: Session,
  change: Change,
  { waitEnded, stopped }: Signals,
): Promise<void> {
  let printedRevision = 0;
  while (!stopped.aborted) {
    const isLastCheck = waitEnded.aborted;
    const current = await findCurrentRevision(session, change, stopped);
    if (current === null) return;
    const { revision, release, status } = current;
    // A release has a UID once its Job exists.
    if (release?.uid && revision > printedRevision) {
      printedRevision = revision;
      await printRelease(session, change, current, release.job, stopped);
    }
    if (isLastCheck || status !== 'OPEN') return;
    await pause(POLL_INTERVAL_MS, waitEnded);
  }
}

/**
 * The revision that the change is waiting for: the oldest open one that it is queued behind, or
 * else its own. Null if the command changed nothing, and no revision is left to wait for.
 */
async function findCurrentRevision(
  { api }: Session,
  { request, changed }: Change,
  signal: AbortSignal,
): Promise<Revision | null> {
  const query = { limit: REVISIONS_PER_PAGE };
  const options = { path: { id: request.identifier }, query, signal };
  let current: Revision | null = null;
  // The history starts with the newest revision.
  for await (const each of api.list('/api/v1/deployments/{id}/history', options)) {
    if (each.revision > request.revision) continue;
    const isMadeByThisCommand = changed && each.revision === request.revision;
    if (each.status !== 'OPEN' && !isMadeByThisCommand) break;
    current = each;
  }
  return current;
}

/** Prints the command of a revision's release, its log, and how it has ended. */
async function printRelease(
  session: Session,
  { request }: Change,
  { revision, spec }: Revision,
  job: string,
  signal: AbortSignal,
): Promise<void> {
  const { io, out } = session;
  const isOwn = revision === request.revision;
  const words = [...(spec?.release?.command ?? []), ...(spec?.release?.args ?? [])];
  const verb = isOwn ? 'Running' : 'Queued behind';
  out.note(`${verb} the release of revision ${revision}: ${words.map(quote).join(' ')}`);
  const printLine = (line: string) => io.stderr(`  | ${line}\n`);
  const run = await followRun(session, request.identifier, job, printLine, signal);
  if (run === null) return;
  if (run.state === 'succeeded') out.note('The release has succeeded.');
  // If the change's own release fails, the command's error says so.
  else if (!isOwn) out.note(`That release ${run.message}.`);
}

export function printDataWarning(
  { out, endpoint }: Session,
  from: Pick<Schemas['DryRun'], 'dataWarning'>,
): void {
  if (from.dataWarning === undefined) return;
  out.note(`warning: ${from.dataWarning.message}`);
  const { releases, restores = [] } = from.dataWarning;
  for (const { message } of [...releases, ...restores]) out.note(`  ${message}.`);
  const steps = restores.flatMap(({ next }) => formatSteps(next, endpoint));
  for (const line of steps) out.note(`  ${line}`);
}
