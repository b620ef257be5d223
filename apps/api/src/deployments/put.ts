/**
 * Creates a deployment, or updates it if it differs from the body. `planPut` of deployment-model
 * decides what an update changes.
 */
import {
  isDeleted,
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
  readPutState,
  recordPutKey,
} from '@windlass/deployment-store';
import { requireKube } from '../common/cluster/connection.ts';
import { type Command, checkPrecondition, toWriteContext } from '../common/use-cases/command.ts';
import { chooseNamespace } from '../common/use-cases/names.ts';
import { checkReplicas, immutableProblem, invalidChange } from './apply-patch.ts';
import { type ChangeResult, completeChange } from './complete.ts';
import { acceptCreation, checkCreation } from './create.ts';
import { fillVariables } from './database-variables.ts';
import type { DeploymentDeps } from './dependencies.ts';
import { dryRunCreation } from './dry-run.ts';
import { identifierTaken, type Outcome } from './errors.ts';
import { admitChange } from './policy.ts';
import type { PutBody } from './schemas/request.ts';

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
  };
  using slot = deps.waits.reserve(command);
  let outcome = await updateExisting(deps, command, input, identifier, body);
  if (outcome === null) {
    checkPrecondition(command, 'deployment', null);
    const creation = await checkCreation(deps, command.caller, { ...body, identifier });
    if (command.isDryRun) return await dryRunCreation(deps, command.caller, creation);
    if (creation.rejection !== null) throw creation.rejection;
    outcome = await acceptCreation(deps, input, creation);
    if (outcome.kind === 'identifier-taken') {
      // Either a concurrent request has just created it, or it is outside the caller's scope.
      outcome = await updateExisting(deps, command, input, identifier, body);
      if (outcome === null) throw identifierTaken(null);
    }
  }
  return await completeChange(deps, command, slot, outcome);
}

/**
 * The request is locked while it is compared with the body. So if several identical PUTs arrive
 * together, only the first one finds a difference.
 *
 * @returns null if the deployment doesn't exist, or was deleted
 */
function updateExisting(
  deps: DeploymentDeps,
  command: Command,
  input: ChangeInput,
  identifier: string,
  { namespace, ...spec }: PutBody,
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
    const conflict = checkReplicas(spec);
    if (conflict !== null) return { kind: 'rejected', error: conflict };
    const variables = await fillVariables(deps, command.caller, spec, record.namespace, tx);
    const planned = planPut(variables.filled, await readPutState(tx, locked));
    if (planned === null) {
      await recordPutKey(tx, locked, input);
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
