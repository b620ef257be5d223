/** Shows the log of a release while a change waits for it, and the warning of a rollback. */
import type { Schemas, WaitedRequest } from '@windlass/api-client';
import { pause } from '@windlass/base';
import { toFailure } from '../failure.ts';
import type { Session } from '../session.ts';
import { addContext, quote } from '../text/next-steps.ts';
import { followRun } from './follow-run.ts';

const POLL_INTERVAL_MS = 500;
/** How long the rest of the log may delay the result of the change. */
const LOG_GRACE_MS = 15_000;

/** Prints the logs on stderr until `waiting` has settled. A problem with a log never fails it. */
export async function withReleaseCommandLog(
  session: Session,
  { request, changed }: { request: Schemas['DeploymentRequest']; changed: boolean },
  waiting: Promise<WaitedRequest>,
): Promise<WaitedRequest> {
  if (request.spec.release === undefined) return waiting;
  const { api, io, out } = session;
  const { identifier: id } = request;
  const [done, stop] = [new AbortController(), new AbortController()];
  const { signal } = stop;
  // Its own revision, or an earlier one that it is queued behind.
  const findCurrent = async () => {
    let current: Schemas['Revision'] | undefined;
    const options = { path: { id }, query: { limit: 5 }, signal };
    for await (const each of api.list('/api/v1/deployments/{id}/history', options)) {
      if (each.status !== 'OPEN' && each.revision < request.revision + (changed ? 0 : 1)) break;
      if (each.revision <= request.revision) current = each;
    }
    return current;
  };
  const follow = async () => {
    for (let shown = 0; !signal.aborted; await pause(POLL_INTERVAL_MS, done.signal)) {
      const isLast = done.signal.aborted;
      const { revision = 0, status, release, spec } = (await findCurrent()) ?? {};
      if (release?.uid && revision > shown) {
        shown = revision;
        const verb = revision === request.revision ? 'Running' : 'Queued behind';
        out.note(
          `${verb} the release of revision ${revision}: ${[spec?.release?.command ?? [], spec?.release?.args ?? []].flat().map(quote).join(' ')}`,
        );
        const print = (line: string) => io.stderr(`  | ${line}\n`);
        const run = await followRun(session, id, release.job, print, signal);
        if (run?.state === 'succeeded') out.note('The release has succeeded.');
        else if (run && revision < request.revision) out.note(`That release ${run.message}.`);
      }
      if (isLast || status !== 'OPEN') return;
    }
  };
  const following = follow().catch((error: unknown) => {
    const { message } = toFailure(error, session.advice);
    if (!signal.aborted) out.note(`warning: The log of the release is unavailable. ${message}`);
  });
  try {
    const result = await waiting;
    done.abort();
    if (result.waited.outcome !== 'timeout')
      await Promise.race([following, pause(LOG_GRACE_MS, signal)]);
    return result;
  } finally {
    done.abort();
    stop.abort();
  }
}

export function printDataWarning(
  { out, endpoint }: Session,
  from: Pick<Schemas['DryRun'], 'dataWarning'>,
) {
  if (from.dataWarning === undefined) return;
  out.note(`warning: ${from.dataWarning.message}`);
  const { releases, restores = [] } = from.dataWarning;
  for (const { message } of [...releases, ...restores])
    out.note(`  ${addContext(message, endpoint)}.`);
}
