/** Shows the log of a release while a change waits for it, and the warning of a rollback. */
import type { Schemas } from '@windlass/api-client';
import { pause } from '@windlass/base';
import { toFailure } from '../failure.ts';
import type { Session } from '../session.ts';
import { followRun } from './follow-run.ts';
import type { Change } from './rollout.ts';

const POLL_INTERVAL_MS = 500;
/** How long the rest of the log may delay the result of the change. */
const LOG_GRACE_MS = 15_000;

/** Prints the log on stderr until `waiting` has settled. A problem with the log never fails it. */
export async function withReleaseLog<Result extends { readonly waited: { outcome: string } }>(
  session: Session,
  change: Change,
  waiting: Promise<Result>,
): Promise<Result> {
  if (change.request.spec.release === undefined) return waiting;
  const [done, stop] = [new AbortController(), new AbortController()];
  const following = followRelease(session, change, done.signal, stop.signal).catch(
    (error: unknown) => {
      if (stop.signal.aborted) return;
      const { message } = toFailure(error, session.advice);
      session.out.note(`warning: The log of the release is unavailable. ${message}`);
    },
  );
  try {
    const result = await waiting;
    done.abort();
    if (result.waited.outcome !== 'timeout')
      await Promise.race([following, pause(LOG_GRACE_MS, stop.signal)]);
    return result;
  } finally {
    done.abort();
    stop.abort();
  }
}

async function followRelease(
  session: Session,
  { request, changed }: Change,
  done: AbortSignal,
  signal: AbortSignal,
) {
  const { api, io, out } = session;
  const { identifier: id, revision } = request;
  const read = async () => {
    const options = { path: { id }, query: { limit: 2 }, signal };
    for await (const each of api.list('/api/v1/deployments/{id}/history', options))
      if (each.revision <= revision) return each;
    return null;
  };
  for (; !signal.aborted; await pause(POLL_INTERVAL_MS, done)) {
    const isLast = done.aborted;
    const { status, release } = (await read()) ?? {};
    if (!changed && status !== 'OPEN') return;
    if (release?.uid) {
      out.note(`Running the release: ${request.spec.release?.command.join(' ')}`);
      const run = await followRun(
        session,
        id,
        release.job,
        (line) => io.stderr(`  | ${line}\n`),
        signal,
      );
      if (run?.state === 'succeeded') out.note('The release has succeeded.');
      return;
    }
    if (isLast || status !== 'OPEN') return;
  }
}

export function formatDataWarning({ dataWarning }: Pick<Schemas['DryRun'], 'dataWarning'>) {
  if (dataWarning === undefined) return [];
  const { message, releases } = dataWarning;
  return [`warning: ${message}`, ...releases.map((each) => `  ${each.message}.`)];
}
