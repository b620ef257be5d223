/**
 * `?wait=applied|rollout`: delays the response until the request has finished and, for `rollout`,
 * until the deployment's health has settled. The request continues even if the wait times out.
 * judge-wait.ts in deployment-model has the verdicts.
 */
import { isDeepStrictEqual } from 'node:util';
import {
  judgeRequest,
  judgeRollout,
  mayBePruned,
  RequestType,
  WaitOutcome,
  type WaitVerdict,
} from '@windlass/deployment-model';
import type { DeploymentRecord, RequestRecord, RequestStore } from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import { isInScope } from '@windlass/team-model';
import { type Caller, getCurrentScope } from '../common/http/caller.ts';
import { accessLost } from '../common/use-cases/errors.ts';
import { nullIfUnavailable, type WaitSlot } from '../common/use-cases/wait-slots.ts';
import { presentHealth } from './schemas/deployment.ts';
import type { Waited } from './schemas/request.ts';

type Store = Pick<RequestStore, 'getRequest' | 'getDeployment' | 'getAwaited' | 'readWarnings'>;

type RolloutWait = {
  readonly caller: Caller;
  readonly record: RequestRecord;
  readonly revision: number;
  /** Whether the caller made this revision. Only then does outside scaling supersede it. */
  readonly isOwn: boolean;
};

type Progress = WaitVerdict & {
  readonly record: RequestRecord;
  /** Its health is part of the response. Null if it wasn't read, or doesn't matter. */
  readonly deployment: DeploymentRecord | null;
};

/** Returns the request as it is after the wait, and the result of the wait. */
export async function waitForRollout(
  requests: Store,
  slot: WaitSlot,
  wait: RolloutWait,
): Promise<{ readonly record: RequestRecord; readonly waited: Waited }> {
  let progress: Progress = { record: wait.record, deployment: null, outcome: null };
  // The last warnings that were found stay, even if a later read finds none.
  const found: Pick<Waited, 'warnings'> = {};
  const readProgressAndWarnings = async () => {
    const read = await readProgress(requests, wait, slot.until, progress);
    if (read.outcome === null && read.deployment === null) return read;
    const warnings = await requests.readWarnings(wait.record.identifier, wait.revision);
    if (warnings.length > 0) found.warnings = warnings;
    return read;
  };
  const isAwaited = (name: string) => name === wait.record.identifier;
  const result = await slot.wait(isAwaited, async () => {
    const read = await nullIfUnavailable(readProgressAndWarnings());
    // During an outage of PostgreSQL, the wait continues, but the last health is out of date.
    progress = read ?? { ...progress, deployment: null };
    if (!isInScope(getCurrentScope(wait.caller), wait.record)) throw accessLost();
    return progress.outcome !== null;
  });
  const unfinished = result === 'timeout' ? WaitOutcome.Timeout : WaitOutcome.Interrupted;
  const waited = presentWaited(progress.outcome ?? unfinished, progress);
  return { record: progress.record, waited: { ...waited, ...found } };
}

export function presentWaited(
  outcome: WaitOutcome,
  { code, message, next, deployment }: Omit<Progress, 'record'>,
): Waited {
  const waited = { outcome, ...(code && { code }), ...(next && { next: [...next] }) };
  if (message !== undefined) return { ...waited, message };
  if (deployment === null) return waited;
  const { health, healthReason, healthMessage } = presentHealth(deployment);
  const pending = deployment.warnings
    .filter((warning) => warning.code === 'still-pending')
    .map((warning) => warning.message);
  const shown = { health, reason: healthReason, message: healthMessage };
  return { ...waited, ...shown, ...(pending.length > 0 && { pending }) };
}

/** Checks the request, and only reads the deployment's health if the request doesn't decide. */
async function readProgress(
  requests: Store,
  wait: RolloutWait,
  until: WaitSlot['until'],
  previous: Progress,
): Promise<Progress> {
  const latest = await requests.getRequest(getCurrentScope(wait.caller), previous.record.id);
  const record = latest === null ? previous.record : shareSpec(latest, wait.record);
  const earlier = record.revision === wait.revision ? null : await readOwn(requests, record, wait);
  const goal = until === 'applied' ? until : 'rollout';
  const decided = judgeRequest(record, wait.revision, earlier, goal);
  if (decided !== null) return { ...decided, record, deployment: null };

  const deployment = await requests.getDeployment({ userId: null }, record.identifier);
  const hasPods = deployment !== null && record.type !== RequestType.Delete;
  const own = hasPods ? await readOwn(requests, record, wait) : null;
  const facts = { record, own, deployment, isOwn: wait.isOwn, previous: previous.deployment };
  const verdict = judgeRollout(facts, Date.now());
  return { ...verdict, record, deployment: verdict.hasHealth ? deployment : null };
}

/** Hundreds of waits can be open, so each one holds a single copy of a spec that hasn't changed. */
function shareSpec(latest: RequestRecord, { spec }: RequestRecord): RequestRecord {
  return isDeepStrictEqual(latest.spec, spec) ? { ...latest, spec } : latest;
}

/** Null if the revision is no longer kept. @throws WindlassError `not-found` if it never existed */
async function readOwn(requests: Store, record: RequestRecord, { revision }: RolloutWait) {
  const own = await requests.getAwaited(record, revision);
  if (own !== null || mayBePruned(revision, record.revision)) return own;
  throw new WindlassError('not-found', `Request ${record.id} has no revision ${revision}.`);
}
