/** Creates a deployment: checks it, then saves its request with the first revision. */
import { newUuid } from '@windlass/base';
import { listObjectNames } from '@windlass/deployment-model';
import type { AcceptInput, AcceptOutcome } from '@windlass/deployment-store';
import type { Transaction } from '@windlass/postgres';
import type { WriteContext } from '@windlass/team-model';
import { shortName } from '@windlass/team-model';
import { type Command, toWriteContext } from '../common/use-cases/command.ts';
import { chooseNamespace } from '../common/use-cases/names.ts';
import { buildNamespaceContext } from '../tenancy/authorization/namespaces.ts';
import { checkReplicas } from './apply-patch.ts';
import { type ChangeResult, completeChange } from './complete.ts';
import { fillVariables } from './database-variables.ts';
import type { DeploymentDeps } from './dependencies.ts';
import { type Creation, dryRunCreation } from './dry-run.ts';
import { identifierTaken } from './errors.ts';
import { checkIngress } from './ingress-rules.ts';
import { checkSize, classifyOwners } from './policy.ts';
import { suspendJobsInPreview } from './preview-jobs.ts';
import type { CreateBody } from './schemas/request.ts';

const replicasDefault = 1;
const noQuota = { deploymentsMax: 0, replicasMax: 0 };

/** A retry with the same key returns the first request. @throws WindlassError for a rejection */
export async function createDeployment(
  deps: DeploymentDeps,
  command: Command,
  body: CreateBody,
): Promise<ChangeResult> {
  const creation = await checkCreation(deps, command, body);
  if (command.isDryRun) return dryRunCreation(deps, command, creation);
  const context = toWriteContext(command, 'CREATE', body);
  const { check, ...unchecked } = creation;
  const isRetry = (creation.rejection ?? check) !== undefined && (await isKeyUsed(deps, context));
  if (creation.rejection !== null && !isRetry) throw creation.rejection;
  using slot = deps.waits.reserve(command);
  const outcome = await acceptCreation(deps, context, isRetry ? unchecked : creation);
  return await completeChange(deps, command, slot, outcome);
}

/**
 * A retry returns its request even if the body would now be rejected, such as when its database
 * was deleted. The store never accepts a second request with the same key.
 */
async function isKeyUsed(
  { requests }: DeploymentDeps,
  { scope, actor: { userId }, key }: WriteContext,
): Promise<boolean> {
  if (key === null) return false;
  const found = await requests.getRequest({ ...scope, userId }, key);
  return found?.idempotencyKey === key && found.userId === userId;
}

/** @param tx that of a file, whose earlier documents may have created its databases */
export async function checkCreation(
  deps: DeploymentDeps,
  command: Pick<Command, 'caller' | 'acceptedRisk'>,
  { identifier, namespace: inBody, ...fields }: CreateBody,
  tx?: Transaction,
): Promise<Creation> {
  const { caller, acceptedRisk } = command;
  const namespace = chooseNamespace(identifier, inBody) ?? deps.defaultNamespace;
  const replicas = fields.replicas ?? fields.autoscale?.min ?? replicasDefault;
  const withDefaults = await suspendJobsInPreview(
    deps,
    { caller, namespace, tx },
    { ...fields, replicas },
  );
  const { filled: spec, error } = await fillVariables(
    deps,
    command,
    withDefaults,
    { namespace },
    tx,
  );
  const excess = checkSize(spec);
  if (excess !== null) return { identifier, namespace, spec, rejection: excess };
  const name = shortName(identifier);
  const owners = await deps.readDatabaseOwners(namespace, [...listObjectNames(spec), name], tx);
  const databaseOwners = classifyOwners(caller.userId, owners);
  const context = { ...buildNamespaceContext(caller, namespace), databaseOwners, present: [] };
  const rejection =
    error ??
    checkReplicas(fields) ??
    deps.admission(spec, { identifier }, context) ??
    // A Service with the name of a halted database would get its clients' passwords.
    (owners.has(name) ? identifierTaken(null) : null);
  const creation = { identifier, namespace, spec, acceptedRisk, rejection };
  // Without a check, it can share a statement with other creations.
  if (spec.ingress === undefined) return creation;
  return {
    ...creation,
    check: (client) => checkIngress(deps, client, { ...creation, caller, before: null }),
  };
}

export function acceptCreation(
  deps: DeploymentDeps,
  context: WriteContext,
  creation: Creation,
): Promise<AcceptOutcome> {
  return deps.requests.acceptRequest(toAcceptInput(deps, context, creation));
}

export function toAcceptInput(
  deps: DeploymentDeps,
  { scope, teamNamespaces, actor, key, payloadHash, traceparent }: WriteContext,
  { identifier, namespace, spec, acceptedRisk, adopted, ownerId, check }: Creation,
): AcceptInput {
  return {
    id: newUuid(),
    idempotencyKey: key ?? newUuid(),
    scope,
    teamNamespaces,
    actor,
    payloadHash,
    identifier,
    namespace,
    spec,
    acceptedRisk,
    ...(adopted && { adopted }),
    ...(check && { check }),
    quota: deps.quota,
    traceparent,
    // Keys are per user, so the caller's key must not be saved for the owner.
    ...(ownerId !== undefined && { ownerId, idempotencyKey: newUuid(), quota: noQuota }),
  };
}
