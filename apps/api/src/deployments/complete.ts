/** The last step of a use case: after a change or a read, waits if the client has set `wait`. */
import type { RequestRecord } from '@windlass/deployment-store';
import { toActor, toScope } from '../common/http/caller.ts';
import type { Command } from '../common/use-cases/command.ts';
import type { WaitSlot } from '../common/use-cases/wait-slots.ts';
import type { DeploymentDeps } from './dependencies.ts';
import { dryRunChange } from './dry-run.ts';
import { type Outcome, toError } from './errors.ts';
import { requireRequest } from './find.ts';
import type { DryRun } from './schemas/dry-run.ts';
import type { DataWarning } from './schemas/release.ts';
import type { Waited } from './schemas/request.ts';
import { waitForRollout } from './wait-for-rollout.ts';

type RequestResult = {
  readonly record: RequestRecord;
  /** Whether a revision was added. False for reads, retries, and a PUT that changes nothing. */
  readonly isAccepted: boolean;
  /** Only set after a wait. */
  readonly waited?: Waited;
  readonly dataWarning?: DataWarning;
};

export type ChangeResult = RequestResult | DryRun;

/** Finishes a dry run, throws for a rejection, or wakes the worker and waits for the rollout. */
export async function completeChange(
  deps: DeploymentDeps,
  command: Command,
  slot: WaitSlot | null,
  outcome: Outcome,
): Promise<ChangeResult> {
  if (command.isDryRun) return dryRunChange(deps, command, outcome);
  if (!('request' in outcome)) throw toError(outcome);
  const record = outcome.request;
  const isAccepted = outcome.kind === 'accepted';
  if (isAccepted) deps.onCommitted(record);
  if (slot === null) return { record, isAccepted };
  const revision = isAccepted ? record.revision : undefined;
  return { ...(await waitForRevision(deps, command, slot, record, revision)), isAccepted };
}

/** Reads a request. With `wait`, it first waits for the rollout. */
export async function readRequest(
  deps: DeploymentDeps,
  command: Command,
  id: string,
  revision: number | undefined,
): Promise<RequestResult> {
  using slot = deps.waits.reserve(command);
  const record = await requireRequest(deps.requests, toScope(command.caller), { request: id });
  if (slot === null) return { record, isAccepted: false };
  return { ...(await waitForRevision(deps, command, slot, record, revision)), isAccepted: false };
}

/** Without `ownRevision`, a retry waits for the revision of its first attempt, not the newest one. */
async function waitForRevision(
  { requests }: DeploymentDeps,
  { caller, idempotencyKey: key }: Command,
  slot: WaitSlot,
  record: RequestRecord,
  ownRevision: number | undefined,
) {
  const revision =
    ownRevision ??
    (await requests.findRevisionByKey(record, { actor: toActor(caller), key })) ??
    record.revision;
  const isOwn = ownRevision !== undefined;
  return waitForRollout(requests, slot, { caller, record, revision, isOwn });
}
