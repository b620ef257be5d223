/** Replays dead letters: each replay adds a revision with the same change. */

import { Operation } from '@windlass/deployment-model';
import {
  addReplay,
  lockDeadLetter,
  type Replay,
  type ReplayOutcome,
  type RequestRecord,
} from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import type { Transaction } from '@windlass/postgres';
import { type Caller, toActor, toScope } from '../common/http/caller.ts';
import type { DeploymentDeps } from './dependencies.ts';
import { noDeadLetter } from './errors.ts';
import { admitChange } from './policy.ts';
import { adaptChangeToPreview } from './preview-jobs.ts';
import { checkAdoptionNamespace, checkUnadoption } from './read-adoption.ts';
import type { ReplayCounts } from './schemas/dead-letter.ts';
import { checkUnappliedSpec } from './unapplied-spec.ts';

export type ReplayResult =
  ReplayOutcome | { readonly kind: 'rejected'; readonly error: WindlassError };

export const lettersDefault = 100;

/** @throws `not-found`; `conflict` if it is closed or superseded; an error of the policy */
export async function replayDeadLetter(
  deps: DeploymentDeps,
  caller: Caller,
  id: string,
): Promise<RequestRecord> {
  const outcome = await tryReplay(deps, caller, id);
  switch (outcome.kind) {
    case 'replayed':
      return outcome.request;
    case 'rejected':
      throw outcome.error;
    case 'not-found':
      throw noDeadLetter();
    case 'superseded':
      throw new WindlassError('conflict', 'The deployment has a newer revision.');
    case 'closed':
      throw new WindlassError('conflict', 'The dead letter was already replayed or dropped.');
    default:
      return outcome satisfies never;
  }
}

const counterByOutcome = {
  replayed: 'replayed',
  rejected: 'rejected',
  superseded: 'superseded',
  closed: 'ended',
  'not-found': 'notFound',
} as const;

/**
 * Replays the dead letters with these IDs, or else the newest ones. Counts the outcomes.
 *
 * @param replay authorizes one replay, and calls `tryReplay`
 */
export async function replayDeadLetters(
  deps: DeploymentDeps,
  caller: Caller,
  selection: { readonly ids?: readonly string[]; readonly limit?: number },
  replay: (id: string) => Promise<ReplayResult>,
): Promise<ReplayCounts> {
  if (selection.ids !== undefined && selection.limit !== undefined) {
    throw new WindlassError('validation-failed', 'Send either ids or limit.', {
      fields: [{ field: 'limit', message: 'must not be sent together with ids' }],
    });
  }
  const limit = selection.ids?.length ?? selection.limit ?? lettersDefault;
  const ids = selection.ids ?? (await deps.deadLetters.listForReplay(toScope(caller), limit + 1));
  const counts = {
    replayed: 0,
    rejected: 0,
    superseded: 0,
    ended: 0,
    notFound: 0,
  };
  for (const id of ids.slice(0, limit)) {
    const { kind } = await replay(id);
    counts[counterByOutcome[kind]] += 1;
  }
  // Replayable dead letters come first. So if none was replayed, there are no more of them.
  return { ...counts, more: ids.length > limit && counts.replayed > 0 };
}

/** Expected rejections are results. */
export async function tryReplay(
  deps: DeploymentDeps,
  caller: Caller,
  id: string,
): Promise<ReplayResult> {
  const outcome = await deps.requests.transaction(async (tx): Promise<ReplayResult> => {
    const replay = await lockDeadLetter(tx, toScope(caller), id);
    if (replay.kind !== 'replayable') return replay;
    const error = await admitReplay(deps, tx, caller, replay);
    if (error !== null) return { kind: 'rejected', error };
    const place = { caller, namespace: replay.locked.record.namespace, tx };
    const change = await adaptChangeToPreview(deps, place, replay.change);
    return addReplay(tx, { ...replay, change }, toActor(caller));
  });
  if (outcome.kind === 'replayed') deps.onCommitted(outcome.request);
  return outcome;
}

/** The policy may have changed, and the caller may have fewer rights than the change's author. */
async function admitReplay(
  deps: DeploymentDeps,
  tx: Transaction,
  caller: Caller,
  { locked: { current }, change }: Replay,
): Promise<WindlassError | null> {
  const { operation, namespace } = current;
  const denial = await checkUnappliedSpec(tx, caller, current, change);
  if (denial !== null) return denial;
  if (operation === Operation.Delete) return null;
  if (operation === Operation.Unadopt) return checkUnadoption(deps, caller, current);
  return (
    (operation === Operation.Adopt ? checkAdoptionNamespace(deps, caller, namespace) : null) ??
    admitChange(deps, tx, caller, current, change)
  );
}
