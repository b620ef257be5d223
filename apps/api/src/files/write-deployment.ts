/** Writes one deployment of a file, in the file's transaction. Read next: ../deployments/put.ts. */

import { newUuid } from '@windlass/base';
import {
  type DeploymentSpec,
  isDeleted,
  isSameSpec,
  listActiveJobs,
  listAddresses,
  RequestStatus,
} from '@windlass/deployment-model';
import {
  acceptRequestIn,
  addRevision,
  checkAddresses,
  findApplied,
  type LockedRequest,
  lockRequest,
} from '@windlass/deployment-store';
import type { Transaction } from '@windlass/postgres';
import { chooseNamespace } from '../common/use-cases/names.ts';
import { checkCreation, toAcceptInput } from '../deployments/create.ts';
import type { DeploymentDeps } from '../deployments/dependencies.ts';
import { toError } from '../deployments/errors.ts';
import { checkTarget, type Put, planUpdate, toChangeInput } from '../deployments/put.ts';
import type { PutBody } from '../deployments/schemas/request.ts';
import type { WriteInput, WrittenDeployment } from './types.ts';

type Change = Omit<WrittenDeployment, 'kind' | 'suspendedJobs'>;

/** @throws WindlassError if it is rejected */
export async function writeDeployment(
  deps: DeploymentDeps,
  tx: Transaction,
  input: WriteInput,
  body: PutBody,
): Promise<WrittenDeployment> {
  const { name: identifier, caller } = input.document;
  // This throws if the identifier and the body name different namespaces.
  chooseNamespace(identifier, body.namespace);
  // The file's record recognizes a retry. A rehearsal writes too, so that later documents see it.
  const command = { ...input.file.command, caller, idempotencyKey: null, isDryRun: false };
  const put = {
    command,
    input: toChangeInput(deps, command, identifier, body),
    body: { ...body, identifier },
  };
  const locked = await lockRequest(tx, put.input.scope, { identifier });
  const isGone =
    locked === null || (isDeleted(locked.record) && locked.record.status === RequestStatus.Success);
  const change = await (isGone
    ? create(deps, tx, input, put)
    : update(deps, tx, input, put, locked));
  const active = listActiveJobs(change.request.spec);
  const suspendedJobs = listActiveJobs(body).filter((job) => !active.includes(job));
  return { kind: 'deployment', ...change, suspendedJobs };
}

async function create(
  deps: DeploymentDeps,
  tx: Transaction,
  input: WriteInput,
  put: Put,
): Promise<Change> {
  const creation = await checkCreation(deps, put.command, put.body, tx);
  if (creation.rejection !== null) throw creation.rejection;
  const { handedOver, takesHostsFrom } = await findHandovers(
    tx,
    input,
    put,
    newUuid(),
    creation.spec,
  );
  // A request keeps the key of its creation, which then tells the file that it came from.
  const key = `${input.file.key}/${input.document.index}`;
  const accept = toAcceptInput(deps, { ...put.input, key }, creation);
  const outcome = await acceptRequestIn(tx, { ...accept, handedOver });
  if (!('request' in outcome)) throw toError(outcome);
  const { request } = outcome;
  return {
    action: 'created',
    request,
    previousRevision: null,
    applied: null,
    planned: null,
    takesHostsFrom,
  };
}

async function update(
  deps: DeploymentDeps,
  tx: Transaction,
  input: WriteInput,
  put: Put,
  locked: LockedRequest,
): Promise<Change> {
  const { record, current, waiting } = locked;
  if (isDeleted(record)) throw toError({ kind: 'deleting' });
  checkTarget(deps, put, record);
  const hasDrifted = input.prepared.drift.get(input.document.index) === record.revision;
  const plan = await planUpdate(deps, tx, locked, put, hasDrifted);
  if (plan.kind !== 'different' && !('request' in plan)) throw toError(plan);
  const isSettled = plan.kind !== 'different' && record.status === RequestStatus.Success;
  const applied = isSettled ? record : await findApplied(tx, record);
  const before = { previousRevision: record.revision, applied: applied?.spec ?? null };
  if (plan.kind !== 'different')
    return { ...before, action: 'unchanged', request: record, planned: null, takesHostsFrom: [] };

  const { change } = plan;
  const { handedOver, takesHostsFrom } = await findHandovers(
    tx,
    input,
    put,
    record.id,
    change.spec,
  );
  const planned = {
    kind: 'planned',
    request: current,
    input: put.input,
    change,
    applied,
    shortages: [],
  } as const;
  // A new revision would cancel the earlier file, although both want the same.
  if (waiting !== null && isSameSpec(change.spec, waiting))
    return { ...before, action: 'taken-over', request: record, planned, takesHostsFrom };
  const outcome = await addRevision(tx, locked, { ...put.input, handedOver }, change);
  if (!('request' in outcome)) throw toError(outcome);
  return { ...before, action: 'updated', request: outcome.request, planned, takesHostsFrom };
}

/**
 * The addresses of the spec that earlier documents still have, but give up. Each stays with its
 * holder until this deployment starts, or the holder couldn't be scaled in the meantime.
 */
async function findHandovers(
  tx: Transaction,
  { earlier }: WriteInput,
  { input: { scope } }: Put,
  request: string,
  spec: DeploymentSpec,
) {
  const handedOver: string[] = [];
  const takesHostsFrom: number[] = [];
  for (;;) {
    const taken = await checkAddresses(tx, scope, request, spec, handedOver);
    const holder = earlier.find(
      ({ document }) => document.spec !== null && document.name === taken?.identifier,
    );
    const kept = listAddresses(holder?.document.spec?.ingress).map(({ address }) => address);
    if (taken === null || holder === undefined || kept.includes(taken.address))
      return { handedOver, takesHostsFrom };
    handedOver.push(taken.address);
    takesHostsFrom.push(holder.document.index);
  }
}
