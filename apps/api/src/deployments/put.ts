/**
 * Creates a deployment, or updates it if it differs from the body. It tries the update first. What
 * an update changes is decided by `planPut` of deployment-model.
 */
import { secretNames } from '@windlass/deployment-model';
import type { AcceptOutcome, PutInput, PutOutcome } from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { requireKube } from '../cluster/connection.ts';
import { payloadHash } from '../http/payload-hash.ts';
import { admitChange, buildChangeInput, dryRunOutcome, noVersion } from './change.ts';
import { acceptCreation, checkCreation, tryCreation } from './create.ts';
import { fillVariables } from './database-variables.ts';
import type { DeploymentDeps } from './dependencies.ts';
import { identifierTaken, toRejectionError } from './errors.ts';
import { respondWithRequest, sendDryRun } from './routes/respond.ts';
import type { DryRun } from './schemas/dry-run.ts';
import type { ChangeQuery } from './schemas/parameters.ts';
import type { CreateBody, PutBody } from './schemas/request.ts';

/** The same call in two forms. */
type Put = { readonly update: PutInput; readonly creation: CreateBody };

export async function putDeployment(
  deps: DeploymentDeps,
  request: FastifyRequest,
  reply: FastifyReply,
  query: ChangeQuery,
  { identifier, body }: { readonly identifier: string; readonly body: PutBody },
): Promise<FastifyReply> {
  const { filled, checkNamespace } = await fillVariables(deps, request.caller, body);
  const { namespace = null, ...spec } = filled;
  const call = await buildChangeInput(deps, request, { identifier });
  const update: PutInput = {
    ...call,
    ifVersion: mustNotExist(request) ? noVersion : call.ifVersion,
    payloadHash: payloadHash(`PUT ${identifier}`, body),
    spec,
    namespace,
    readOwners: (transaction) => deps.readDatabaseOwners(secretNames(spec), transaction),
    admit: (current, desired, owners) =>
      checkNamespace(current.namespace) ??
      admitChange(deps, request.caller, current, desired, owners),
  };
  const put = { update, creation: { ...body, identifier } };
  if (query.dryRun !== undefined) return sendDryRun(reply, await tryPut(deps, request, put));
  return respondWithRequest(deps, request, reply, query, async () => {
    const outcome = await updateOrCreate(deps, request, put);
    if (!('request' in outcome)) throw toRejectionError(outcome, call.target);
    if (outcome.kind === 'accepted') deps.onCommitted(identifier);
    return { status: outcome.kind === 'accepted' ? 202 : 200, record: outcome.request };
  });
}

async function updateOrCreate(
  deps: DeploymentDeps,
  request: FastifyRequest,
  { update, creation }: Put,
): Promise<PutOutcome | AcceptOutcome> {
  const updated = await updateExisting(deps, request, update);
  if (updated.kind !== 'not-found') return updated;
  rejectIfMatch(request);
  const checked = await checkCreation(deps, request.caller, creation);
  if (checked.rejection !== null) throw checked.rejection;
  const created = await acceptCreation(deps, request, checked, update.payloadHash);
  if (created.kind !== 'identifier-taken') return created;
  // Either another call has just created it, or it is out of the caller's reach.
  const again = await updateExisting(deps, request, update);
  if (again.kind === 'not-found') throw identifierTaken(null);
  return again;
}

async function tryPut(
  deps: DeploymentDeps,
  request: FastifyRequest,
  { update, creation }: Put,
): Promise<DryRun> {
  // A dry run always needs a cluster, so check this first.
  requireKube(deps.kube);
  const outcome = await updateExisting(deps, request, { ...update, key: null, dryRun: true });
  if (outcome.kind !== 'not-found')
    return dryRunOutcome(deps, { ...update, operation: 'UPDATE' }, outcome);
  rejectIfMatch(request);
  return tryCreation(deps, request.caller, await checkCreation(deps, request.caller, creation));
}

async function updateExisting(
  deps: DeploymentDeps,
  request: FastifyRequest,
  update: PutInput,
): Promise<PutOutcome> {
  const outcome = await deps.requests.putRequest(update);
  if (outcome.kind !== 'version-mismatch' || !mustNotExist(request)) return outcome;
  throw new WindlassError('version-mismatch', 'The deployment already exists.', {
    extra: { version: outcome.version },
  });
}

/** For a deployment that doesn't exist. Even `If-Match: *` only matches one that does. */
function rejectIfMatch({ headers }: FastifyRequest): void {
  if (headers['if-match'] === undefined) return;
  const detail = 'The deployment does not exist. To create it, leave out If-Match.';
  throw new WindlassError('version-mismatch', detail);
}

function mustNotExist({ headers }: FastifyRequest): boolean {
  const header = headers['if-none-match'];
  if (header === undefined) return false;
  if (header.trim() === '*') return true;
  throw new WindlassError('validation-failed', 'If-None-Match must be * in a PUT.', {
    fields: [{ field: 'header.if-none-match', message: 'must be *' }],
  });
}
