/** Accepts an adoption: saves a request whose first revision is what runs. Read next: read-adoption.ts. */
import { fail, ok } from '@windlass/base';
import { Operation, RequestStatus } from '@windlass/deployment-model';
import type { RequestRecord } from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { type Caller, toScope } from '../http/caller.ts';
import { payloadHash } from '../http/payload-hash.ts';
import { type Change, carryOutChange } from './change.ts';
import { acceptCreation, tryCreation } from './create.ts';
import type { DeploymentDeps } from './dependencies.ts';
import { toRejectedDryRun } from './dry-run.ts';
import { identifierTaken, objectTaken, toRejectionError } from './errors.ts';
import {
  type AdoptCall,
  type Adoption,
  readAdoption,
  readServiceRequest,
} from './read-adoption.ts';
import { respondWithRequest, sendDryRun } from './routes/respond.ts';
import type { ChangeQuery } from './schemas/parameters.ts';

export async function adoptDeployment(
  deps: DeploymentDeps,
  request: FastifyRequest,
  reply: FastifyReply,
  query: ChangeQuery,
  call: AdoptCall,
): Promise<FastifyReply> {
  const { caller } = request;
  const { identifier, body } = call;
  const { namespace } = body;
  const read = await readAdoption(deps, request, call);
  if (!read.ok) {
    if (query.dryRun === undefined) throw read.error;
    return sendDryRun(reply, toRejectedDryRun(read.error));
  }
  const { spec, adopted, former, warning } = read.value;
  // Kubernetes sends its warnings in the same form.
  if (warning !== null) reply.header('warning', `299 - "${warning}"`);
  const managing = await deps.requests.findManaging(toScope(caller), namespace, adopted.name);
  if (managing?.identifier === identifier) {
    const serviceRequest = await readServiceRequest(deps, call, adopted);
    const change = buildReadoption(caller, call, read.value, serviceRequest);
    return carryOutChange(deps, request, reply, query, change);
  }
  const rejection = managing === null ? null : objectTaken(managing);
  const owner = former !== null && { ownerId: former.userId || caller.userId };
  const adoption = { identifier, namespace, spec, adopted, rejection, ...owner };
  if (query.dryRun !== undefined)
    return sendDryRun(reply, await tryCreation(deps, caller, adoption));
  // The same hash as in `carryOutChange`, which gets the retries.
  const hash = payloadHash(`${Operation.Adopt} ${identifier}`, body);
  return respondWithRequest(deps, request, reply, query, async () => {
    const outcome = await acceptCreation(deps, request, adoption, hash);
    if (!('request' in outcome)) throw toRejectionError(outcome, { identifier });
    if (outcome.kind === 'accepted') deps.onCommitted(identifier);
    return { status: outcome.kind === 'accepted' ? 202 : 200, record: outcome.request };
  });
}

/**
 * The identifier already names this Deployment, but may not have it: its creation or adoption has failed, or somebody has
 * replaced the object. The adoption is then a further revision.
 *
 * @param serviceRequest see `readServiceRequest`
 */
function buildReadoption(
  caller: Caller,
  { identifier, body }: AdoptCall,
  { spec, adopted, isMarked, former }: Adoption,
  serviceRequest: string | null,
): Change {
  return {
    target: { identifier },
    operation: Operation.Adopt,
    body,
    rollbackTo: null,
    adopted,
    plan: (current) => {
      const isReplaced = current.adopted !== null && current.adopted.uid !== adopted.uid;
      const hasFailed =
        current.operation === Operation.Adopt && current.status === RequestStatus.Failure;
      const isOfOtherRequest = former !== null && former.requestId !== current.id;
      const isLost = !isMarked || isReplaced || hasFailed || isOfOtherRequest;
      const isSameName =
        current.namespace === body.namespace &&
        (current.adopted?.name ?? identifier) === adopted.name;
      if (!isSameName) return fail(identifierTaken(current.id));
      if (!isLost || current.status === RequestStatus.Created) return fail(alreadyManaged(current));
      // Without a team, the request's user would get the Deployment, and anybody can send a request for it.
      const owner = former?.userId ?? caller.userId;
      if (caller.teams.findTeam(current.namespace) === null && current.userId !== owner)
        return fail(heldByAnotherUser(current));
      // The spec may never have been applied, or its Service was deleted with the former Deployment.
      if (serviceRequest !== current.id) return ok({ spec, patch: null });
      // Without these, the next change would delete the objects that we have created.
      const { service, ingress } = current.spec;
      const created = { ...(service && { service }), ...(ingress && { ingress }) };
      return ok({ spec: { ...spec, ...created }, patch: null });
    },
  };
}

function alreadyManaged({ id, identifier, status }: RequestRecord): WindlassError {
  const detail =
    status === RequestStatus.Created
      ? `Request ${id} for the identifier ${identifier} is still being applied. Wait until it has ended.`
      : `Windlass already manages this Deployment as ${identifier} (request ${id}).`;
  return new WindlassError('conflict', detail, { extra: { request: id } });
}

/** Unlike a deletion, an unadoption can't remove the Deployment that the caller wants. */
function heldByAnotherUser({ id, userId }: RequestRecord): WindlassError {
  const detail = `The identifier belongs to request ${id} of the user ${userId}, who would get the Deployment. Unadopt that request first, then try again.`;
  return new WindlassError('identifier-taken', detail, { extra: { request: id } });
}
