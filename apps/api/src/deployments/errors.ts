/** The errors that the use cases of deployments throw. */

import { type DeploymentSpec, mayBePruned, revisionsKept } from '@windlass/deployment-model';
import type {
  AcceptOutcome,
  AddressTaken,
  ChangeOutcome,
  CurrentRequest,
  ExceededQuota,
  ObjectHolder,
  RequestRecord,
  RequestTarget,
} from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import { formatIdentifier } from '@windlass/team-model';
import { nameLeftOver, payloadMismatch, toQuotaError } from '../common/use-cases/errors.ts';

/** What the transaction of a use case returns. */
export type Outcome =
  | AcceptOutcome
  | ChangeOutcome
  /** A PUT found no difference. */
  | { readonly kind: 'unchanged'; readonly request: RequestRecord }
  /** The change is invalid or not allowed. It isn't thrown, because a dry run lists it. */
  | { readonly kind: 'rejected'; readonly error: WindlassError };

export function toError(outcome: Exclude<Outcome, { readonly request: unknown }>): WindlassError {
  switch (outcome.kind) {
    case 'payload-mismatch':
      return payloadMismatch();
    case 'deleted-since':
      return new WindlassError(
        'conflict',
        `This request ID belongs to request ${outcome.oldRequest}, whose deployment was deleted. To create it again, send a new X-Request-ID.`,
        { extra: { request: outcome.oldRequest } },
      );
    case 'identifier-taken':
      return identifierTaken(outcome.ownRequest);
    case 'left-over':
      return nameLeftOver('deployment', outcome);
    case 'object-taken':
      return objectTaken(outcome.holder);
    case 'address-taken':
      return addressTaken(outcome);
    case 'deleting':
      return new WindlassError(
        'deletion-in-progress',
        'The deployment is deleted or being deleted.',
      );
    case 'queue-full':
      return new WindlassError(
        'queue-full',
        `${outcome.limit} changes to this deployment are already waiting.`,
      );
    case 'quota-exceeded':
      return quotaExceeded(outcome, outcome.spec);
    case 'rejected':
      return outcome.error;
    default:
      return outcome satisfies never;
  }
}

export function notFound(target: RequestTarget): WindlassError {
  const what =
    'request' in target
      ? `request ${target.request}`
      : `deployment ${formatIdentifier(target.identifier)}`;
  return new WindlassError('not-found', `There is no ${what}.`);
}

export function noDeadLetter(): WindlassError {
  return new WindlassError('not-found', 'There is no such dead letter.');
}

export function noRollbackTarget(
  { adopted, spec, revision: newest }: CurrentRequest,
  revision: number | null,
): WindlassError {
  if (revision !== null && mayBePruned(revision, newest)) {
    const detail = `Revision ${revision} is no longer kept: the history has the newest ${revisionsKept} revisions. Choose one of them, or deploy that version again.`;
    return new WindlassError('not-found', detail);
  }
  if (revision !== null) return new WindlassError('not-found', 'There is no such revision.');
  const note = adopted === null ? '' : ' Versions from before an adoption are not kept.';
  const advice = spec.replicas === 0 ? ' With 0 replicas, specify the revision to restore.' : '';
  return new WindlassError(
    'not-found',
    `No earlier version has run with ready pods.${note}${advice}`,
  );
}

export function notReleased(revision: number | null): WindlassError {
  const detail = `The release of revision ${revision} has not succeeded, and a rollback does not run it. Choose a revision that was applied, or deploy that version again.`;
  return new WindlassError('conflict', detail);
}

export function oversizedRevision(revision: number | null): WindlassError {
  const detail = `Revision ${revision} exceeds the limits of a spec, and was never applied. Choose a revision that was applied.`;
  return new WindlassError('conflict', detail);
}

export function quotaExceeded(
  exceeded: ExceededQuota,
  { autoscale }: DeploymentSpec,
): WindlassError {
  if (exceeded.quota === 'deploymentsMax')
    return toQuotaError(exceeded, 'identifier', 'deployments');
  return toQuotaError(exceeded, autoscale ? 'autoscale.max' : 'replicas', 'replicas in total');
}

/** The message doesn't say that Windlass manages it: the holder's request may have failed. */
export function objectTaken({
  identifier,
  namespace,
  request,
  isOtherForm,
  isInScope,
}: ObjectHolder): WindlassError {
  const code = isOtherForm ? 'identifier-taken' : 'conflict';
  if (!isInScope) {
    const detail =
      'Another user has a deployment with this name in this namespace. Choose another name.';
    return new WindlassError(code, detail);
  }
  const detail =
    `The deployment ${formatIdentifier(identifier)} (request ${request}) holds the name of this Deployment in this namespace. ` +
    `Change that deployment, or unadopt it to free the name, which leaves the Deployment running. If Windlass created the Deployment, only an admin can do that.`;
  const step = {
    action: 'unadopt',
    label: 'Free the name',
    target: { kind: 'deployment', name: identifier, namespace },
    condition: 'if Windlass should stop managing that deployment',
  } as const;
  return new WindlassError(code, detail, { extra: { request }, next: [step] });
}

export function addressTaken({ address, field, identifier }: AddressTaken): WindlassError {
  const other =
    identifier === null ? 'another deployment' : `the deployment ${formatIdentifier(identifier)}`;
  const detail = `The address ${address} belongs to ${other}. Choose another host or path.`;
  return new WindlassError('conflict', detail, {
    fields: [{ field, message: `is used with the same path by ${other}` }],
  });
}

export function identifierTaken(ownRequest: string | null): WindlassError {
  const detail =
    ownRequest === null
      ? 'The identifier is taken by another user or team. Choose another one, or use the form name.namespace.'
      : `The identifier belongs to request ${ownRequest}. Change that deployment, or choose another identifier. To use a name in several namespaces, use the form name.namespace.`;
  return new WindlassError('identifier-taken', detail, {
    fields: [{ field: 'identifier', message: 'is taken' }],
    extra: ownRequest === null ? {} : { request: ownRequest },
  });
}
