/**
 * Adopts a Deployment again, as a new revision. Its identifier already has a request, but doesn't
 * control the object: the creation or adoption has failed, or the object was replaced.
 */
import { fail, ok, type Result } from '@windlass/base';
import {
  Operation,
  objectName,
  pickDependentFields,
  RequestStatus,
  type SpecChange,
} from '@windlass/deployment-model';
import type { CurrentRequest } from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import { formatIdentifier } from '@windlass/team-model';
import type { Caller } from '../common/http/caller.ts';
import { identifierTaken } from './errors.ts';
import type { Adoption } from './read-adoption.ts';
import type { AdoptBody } from './schemas/adoption.ts';

export type Readoption = {
  readonly body: AdoptBody;
  readonly adoption: Adoption;
  /** See `readServiceRequest`. */
  readonly serviceRequest: string | null;
};

export function planReadoption(
  caller: Caller,
  current: CurrentRequest,
  { body, adoption: { spec, adopted, isMarked, former }, serviceRequest }: Readoption,
): Result<SpecChange, WindlassError> {
  const isReplaced = current.adopted !== null && current.adopted.uid !== adopted.uid;
  const hasFailed =
    current.operation === Operation.Adopt && current.status === RequestStatus.Failure;
  const hasOtherRequest = former !== null && former.requestId !== current.id;
  const isUnmanaged = !isMarked || isReplaced || hasFailed || hasOtherRequest;
  const isSameName = current.namespace === body.namespace && objectName(current) === adopted.name;
  if (!isSameName) return fail(identifierTaken(current.id));
  if (!isUnmanaged || current.status === RequestStatus.Created) {
    return fail(alreadyManaged(current));
  }
  // Outside of a team, the request's owner would get the Deployment, and any user can create a
  // request.
  const owner = former?.userId ?? caller.userId;
  if (caller.teams.findTeam(current.namespace) === null && current.userId !== owner) {
    return fail(heldByAnotherUser(current));
  }
  // The spec may never have been applied, or its Service was deleted with the former Deployment.
  if (serviceRequest !== current.id) return ok({ spec, patch: null });
  // Without these, the next change would delete the objects that Windlass has created.
  return ok({ spec: { ...spec, ...pickDependentFields(current.spec) }, patch: null });
}

function alreadyManaged({ id, identifier, status }: CurrentRequest): WindlassError {
  const detail =
    status === RequestStatus.Created
      ? `Request ${id} for ${formatIdentifier(identifier)} is still being applied. Wait until it has finished.`
      : `Windlass already manages this Deployment as ${formatIdentifier(identifier)} (request ${id}).`;
  return new WindlassError('conflict', detail, { extra: { request: id } });
}

/** Recommends an unadoption, because a deletion could remove the Deployment that the caller wants. */
function heldByAnotherUser({ id, userId }: CurrentRequest): WindlassError {
  const detail = `The identifier belongs to request ${id} of the user ${userId}, who would get the Deployment. Unadopt that request first, then try again.`;
  return new WindlassError('identifier-taken', detail, { extra: { request: id } });
}
