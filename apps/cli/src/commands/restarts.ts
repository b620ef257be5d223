/** Waits for the restarts that follow a change of a secret, or of a database's password. */

import { bodyOf, type Schemas } from '@windlass/api-client';
import { listOperations } from '@windlass/deployment-model/operations';
import { revisionCodes } from '@windlass/deployment-model/revision-codes';
import { formatIdentifier } from '@windlass/team-model';
import { findWorstCode } from '../exit-codes.ts';
import { Failure } from '../failure.ts';
import type { Session } from '../session.ts';
import { commandLine } from '../text/next-steps.ts';
import { findRevision } from './deployments/find-revision.ts';
import { finish } from './deployments/rollout.ts';
import { withId } from './names.ts';
import type { WaitOptions } from './wait.ts';

type Restart = Schemas['ChangedSecret']['deployments'][number];

/**
 * @param done what has succeeded in any case, such as `The secret is saved`
 * @throws Failure with the reason for each deployment that hasn't restarted
 */
export async function awaitRestarts(
  session: Session,
  restarts: readonly Restart[],
  done: string,
  options: WaitOptions,
): Promise<void> {
  const failures: { readonly code: string; readonly lines: readonly string[] }[] = [];
  // All restarts are under way, so one failure must not hide the others.
  for (const restart of restarts) {
    const wait = restart.outcome === 'up-to-date' ? awaitEarlierRestart : awaitRestart;
    await wait(session, restart, options).catch((error: unknown) => {
      if (!(error instanceof Failure)) throw error;
      failures.push({ code: error.code, lines: describeFailure(session, restart, error) });
    });
  }
  const code = findWorstCode(failures);
  if (code === undefined) return;
  const notes = failures.flatMap(({ lines }) => lines);
  throw new Failure(code, `${done}, but not all deployments have restarted.`, { notes });
}

function describeFailure({ endpoint }: Session, { identifier }: Restart, failure: Failure) {
  const lines = [failure.message, ...failure.notes];
  const wasNotApplied = Object.hasOwn(revisionCodes, failure.code);
  if (!wasNotApplied) return lines;
  const restart = commandLine(endpoint, 'restart', { name: identifier });
  return [...lines, `Its pods still have the old value. Fix the cause, then run \`${restart}\`.`];
}

async function awaitRestart(
  session: Session,
  { identifier, request: id, revision }: Restart,
  options: WaitOptions,
) {
  if (revision === null) {
    const text = `Too many changes to ${formatIdentifier(identifier)} are waiting. Run this command again later.`;
    throw new Failure('queue-full', text);
  }
  const newest = await bodyOf(session.api.GET('/api/v1/deployments/requests/{id}', withId(id)));
  const request = { ...newest, revision, operation: 'RESTART' } as const;
  const view = await finish(session, { request, changed: true }, options);
  const lines = options.wait
    ? view.lines
    : [`deployment ${formatIdentifier(identifier)} is restarting: revision ${revision}`];
  if (!session.out.isData) session.out.print({ ...view, lines });
}

/**
 * Repeating a failed command must fail too. But the failure of another change must not stop a
 * pipeline that sets its secrets before it deploys the fix.
 */
async function awaitEarlierRestart(session: Session, restart: Restart, options: WaitOptions) {
  if (!options.wait) return;
  const { api, out } = session;
  const request = await bodyOf(
    api.GET('/api/v1/deployments/requests/{id}', withId(restart.request)),
  );
  // The newest revision that may have replaced the pods.
  const last = await findRevision(
    api,
    restart.identifier,
    ({ operation }) =>
      operation === 'RESTART' || !listOperations('keepsVersion').includes(operation),
  );
  if (last?.operation !== 'RESTART' || request.status === 'FAILURE') return;
  try {
    const view = await finish(session, { request, changed: false }, options);
    if (!out.isData) out.print(view);
  } catch (error) {
    // `conflict`: it is paused or has drifted, which only matters if the restart was never verified.
    const ignored = last.healthy ? ['superseded', 'conflict'] : ['superseded'];
    if (!(error instanceof Failure && ignored.includes(error.code))) throw error;
  }
}
