/**
 * Creates a deployment, or updates it if it differs from the body. `planPut` of deployment-model
 * decides what an update changes.
 */

import { readDeploymentState, toIdentity } from '@windlass/deployment-cluster';
import {
  isDeleted,
  needsRepair,
  Operation,
  planPut,
  RequestStatus,
  settleReplicas,
} from '@windlass/deployment-model';
import {
  addRevision,
  type ChangeInput,
  checkRequestState,
  findPutRetry,
  lockRequest,
  type RequestRecord,
  readPutState,
  recordPutKey,
} from '@windlass/deployment-store';
import { isDenied, KubeError } from '@windlass/kube';
import { clusterDeadlineMs, requireKube } from '../common/cluster/connection.ts';
import { type Command, checkPrecondition, toWriteContext } from '../common/use-cases/command.ts';
import { checkPutTarget, chooseNamespace } from '../common/use-cases/names.ts';
import { checkReplicas, immutableProblem, invalidChange } from './apply-patch.ts';
import { type ChangeResult, completeChange } from './complete.ts';
import { acceptCreation, checkCreation } from './create.ts';
import { fillVariables } from './database-variables.ts';
import type { DeploymentDeps } from './dependencies.ts';
import { dryRunCreation } from './dry-run.ts';
import { identifierTaken, type Outcome } from './errors.ts';
import { admitChange } from './policy.ts';
import type { CreateBody, PutBody } from './schemas/request.ts';

/** Creates or changes it. An equal spec adds no revision. @throws WindlassError for a rejection */
export async function putDeployment(
  deps: DeploymentDeps,
  command: Command,
  identifier: string,
  body: PutBody,
): Promise<ChangeResult> {
  chooseNamespace(identifier, body.namespace);
  if (command.isDryRun) requireKube(deps.kube);
  const input = {
    ...toWriteContext(command, `PUT ${identifier}`, body),
    operation: Operation.Update,
    quota: deps.quota,
    openRevisionsMax: deps.openRevisionsMax,
    isDryRun: command.isDryRun,
    acceptedRisk: command.acceptedRisk,
  };
  using slot = deps.waits.reserve(command);
  const update = async () => {
    const first = await updateExisting(deps, command, input, { ...body, identifier }, null);
    if (first?.kind !== 'unchanged') return first;
    // Outside of the transaction, which must not wait for the cluster.
    const drifted = (await hasDrifted(deps, first.request, body)) ? [first.request.revision] : [];
    return updateExisting(deps, command, input, { ...body, identifier }, drifted);
  };
  let outcome = await update();
  if (outcome === null) {
    checkPrecondition(command, 'deployment', null);
    const creation = await checkCreation(deps, command.caller, { ...body, identifier });
    if (command.isDryRun) return await dryRunCreation(deps, command.caller, creation);
    if (creation.rejection !== null) throw creation.rejection;
    outcome = await acceptCreation(deps, input, creation);
    if (outcome.kind === 'identifier-taken') {
      // Either a concurrent request has just created it, or it is outside the caller's scope.
      outcome = await update();
      if (outcome === null) throw identifierTaken(null);
    }
  }
  return await completeChange(deps, command, slot, outcome);
}

/**
 * The request is locked while it is compared with the body. So if several identical PUTs arrive
 * together, only the first one finds a difference.
 *
 * @param drifted the revisions that differ from the cluster; null until that is checked
 * @returns null if the deployment doesn't exist, or was deleted
 */
function updateExisting(
  deps: DeploymentDeps,
  command: Command,
  input: ChangeInput,
  { identifier, namespace, ...spec }: CreateBody,
  drifted: readonly number[] | null,
): Promise<Outcome | null> {
  return deps.requests.transaction(async (tx): Promise<Outcome | null> => {
    const locked = await lockRequest(tx, input.scope, { identifier });
    if (locked === null) return null;
    const { record, current } = locked;
    if (isDeleted(record))
      return record.status === RequestStatus.Success ? null : { kind: 'deleting' };
    const retry = await findPutRetry(tx, locked, input);
    if (retry !== null) return retry;
    checkPrecondition(command, 'deployment', record.version);
    if (namespace !== undefined && namespace !== record.namespace) {
      throw invalidChange([immutableProblem('namespace', record.namespace)]);
    }
    const meant = chooseNamespace(identifier, namespace) ?? deps.defaultNamespace;
    checkPutTarget(command.caller, meant, record);
    const conflict = checkReplicas(spec);
    if (conflict !== null) return { kind: 'rejected', error: conflict };
    const variables = await fillVariables(deps, command.caller, spec, record.namespace, tx);
    const state = await readPutState(tx, locked);
    const planned = planPut(variables.filled, {
      ...state,
      hasDrifted: drifted?.includes(record.revision) ?? false,
    });
    if (planned === null) {
      if (drifted !== null) await recordPutKey(tx, locked, input);
      return { kind: 'unchanged', request: record };
    }
    const blocked = checkRequestState(locked, input);
    if (blocked !== null) return blocked;
    const change = settleReplicas(current, planned);
    const error = variables.error ?? (await admitChange(deps, tx, command.caller, current, change));
    if (error !== null) return { kind: 'rejected', error };
    return addRevision(tx, locked, input, change);
  });
}

/** If the cluster doesn't respond, this is true, so that a worker checks it. */
async function hasDrifted(
  deps: DeploymentDeps,
  request: RequestRecord,
  { service }: PutBody,
): Promise<boolean> {
  const { kube, requests } = deps;
  const { id, identifier, revision, spec, status } = request;
  if (status !== RequestStatus.Success) return false;
  const seen = await requests.getDeployment({ userId: null }, identifier);
  if (seen?.drift.some(({ reason }) => reason !== 'AutoscalerInactive')) return true;
  if (kube === null) return false;
  const [adopted, installation] = await Promise.all([
    requests.getAdopted(identifier),
    deps.installation(),
  ]);
  const identity = toIdentity({ ...request, request: id, adopted, installation });
  const change = {
    ...request,
    identity,
    operation: Operation.Update,
    // An explicit ClusterIP equals the default, but also undoes a change of the type.
    spec: { ...spec, ...(service && { service }) },
    patch: null,
    applied: { revision, spec },
    uid: seen?.uid ?? null,
  };
  try {
    return needsRepair(
      change,
      await readDeploymentState(kube, change, { deadlineMs: clusterDeadlineMs }),
    );
  } catch (error) {
    if (!(error instanceof KubeError)) throw error;
    // Without the permission, each PUT would add a revision. The workers' last check has to do.
    return !isDenied(error);
  }
}
