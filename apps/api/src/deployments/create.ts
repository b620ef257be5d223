/** Accepts a new deployment: checks it, then saves its request with the first revision. */
import { newUuid } from '@windlass/base';
import { type Adopted, type DeploymentSpec, secretNames } from '@windlass/deployment-model';
import type { AcceptOutcome } from '@windlass/deployment-store';
import type { WindlassError } from '@windlass/errors';
import { currentTraceparent } from '@windlass/telemetry';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { buildNamespaceContext } from '../auth/namespaces.ts';
import { type Caller, toActor, toScope } from '../http/caller.ts';
import { parseIdempotencyKey } from '../http/idempotency-key.ts';
import { payloadHash } from '../http/payload-hash.ts';
import { fillVariables } from './database-variables.ts';
import type { DeploymentDeps } from './dependencies.ts';
import { dryRunCreate } from './dry-run.ts';
import { identifierTaken, toRejectionError } from './errors.ts';
import { classifyOwners } from './policy.ts';
import { respondWithRequest, sendDryRun } from './routes/respond.ts';
import type { DryRun } from './schemas/dry-run.ts';
import type { ChangeQuery } from './schemas/parameters.ts';
import type { CreateBody } from './schemas/request.ts';

const replicasDefault = 1;
const noQuota = { deploymentsMax: 0, replicasMax: 0 };

export async function createDeployment(
  deps: DeploymentDeps,
  request: FastifyRequest,
  reply: FastifyReply,
  query: ChangeQuery,
  body: CreateBody,
): Promise<FastifyReply> {
  const { caller } = request;
  const creation = await checkCreation(deps, caller, body);
  if (query.dryRun !== undefined) {
    return sendDryRun(reply, await tryCreation(deps, caller, creation));
  }
  const { identifier, rejection } = creation;
  if (rejection !== null && !(await isKeyUsed(deps, request))) throw rejection;
  return respondWithRequest(deps, request, reply, query, async () => {
    const outcome = await acceptCreation(deps, request, creation, payloadHash('CREATE', body));
    if (!('request' in outcome)) throw toRejectionError(outcome, { identifier });
    if (outcome.kind === 'accepted') deps.onCommitted(identifier);
    return { status: outcome.kind === 'accepted' ? 202 : 200, record: outcome.request };
  });
}

/**
 * A retry gets its request, even if the body would now be refused, for example because its database is
 * gone. The store never accepts a second request with the same key.
 */
async function isKeyUsed(
  { requests }: DeploymentDeps,
  { caller, headers }: FastifyRequest,
): Promise<boolean> {
  const key = parseIdempotencyKey(headers);
  if (key === null) return false;
  const { userId } = caller;
  const found = await requests.getRequest({ ...toScope(caller), userId }, key);
  return found?.requestId === key && found.userId === userId;
}

type Creation = {
  readonly identifier: string;
  readonly namespace: string;
  readonly spec: DeploymentSpec;
  /** Only for an adoption. */
  readonly adopted?: Adopted;
  /** Only for a takeover: the user who has had the deployment. Its pods already run, so no quota applies. */
  readonly ownerId?: string;
  /** Null if the rules and the policy allow it. */
  readonly rejection: WindlassError | null;
};

export async function checkCreation(
  deps: DeploymentDeps,
  caller: Caller,
  body: CreateBody,
): Promise<Creation> {
  const { identifier } = body;
  const namespace = body.namespace ?? deps.defaultNamespace;
  const { filled: spec, checkNamespace } = await fillVariables(deps, caller, specOfBody(body));
  const owners = await deps.readDatabaseOwners([...secretNames(spec), identifier]);
  const databaseOwners = classifyOwners(caller.userId, owners);
  const context = { ...buildNamespaceContext(caller, namespace), databaseOwners, present: [] };
  const rejection =
    checkNamespace(namespace) ??
    deps.admission(spec, identifier, context) ??
    // A Service with the name of a halted database would get its clients' passwords.
    (owners.has(identifier) ? identifierTaken(null) : null);
  return { identifier, namespace, spec, rejection };
}

export function tryCreation(
  deps: DeploymentDeps,
  caller: Caller,
  creation: Creation,
): Promise<DryRun> {
  const { userId } = caller;
  const quota = creation.ownerId === undefined ? deps.quota : noQuota;
  return dryRunCreate(
    { ...deps, quota },
    { ...creation, userId, scope: toScope(caller), requestId: newUuid() },
  );
}

/** @param hash of the call's payload, which detects retries */
export function acceptCreation(
  deps: DeploymentDeps,
  { caller, headers }: FastifyRequest,
  { identifier, namespace, spec, adopted, ownerId }: Creation,
  hash: string,
): Promise<AcceptOutcome> {
  return deps.requests.acceptRequest({
    id: newUuid(),
    requestId: parseIdempotencyKey(headers) ?? newUuid(),
    scope: toScope(caller),
    actor: toActor(caller),
    payloadHash: hash,
    identifier,
    namespace,
    spec,
    ...(adopted && { adopted }),
    quota: deps.quota,
    traceparent: currentTraceparent(),
    // The caller's key must not become one of the owner.
    ...(ownerId !== undefined && { ownerId, requestId: newUuid(), quota: noQuota }),
  });
}

function specOfBody(body: CreateBody): DeploymentSpec {
  const { identifier: _identifier, namespace: _namespace, ...spec } = body;
  return { ...spec, replicas: spec.replicas ?? replicasDefault };
}
