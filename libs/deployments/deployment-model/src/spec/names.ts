/** Whose a Deployment is, from its labels and annotations. Only this file writes and reads the annotations. */

import { isManaged, labelNames, managerName } from '@windlass/base';
import type { ObjectMeta } from '@windlass/kube-types';
import type { DeploymentIdentity } from './types.ts';

export const annotationNames = {
  revision: 'windlass.dev/revision',
  request: 'windlass.dev/request',
  userId: 'windlass.dev/user-id',
  installation: 'windlass.dev/installation',
  /** Only on the objects of adopted deployments. The others have the identifier as their name. */
  identifier: 'windlass.dev/identifier',
  restartedAt: 'windlass.dev/restarted-at',
} as const;

/** Not allowed as identifiers, because the API's routes use them (`/api/v1/deployments/requests`). */
export const reservedIdentifiers: readonly string[] = ['requests'];

/** What it takes to find a deployment's Deployment and its container. */
export type DeploymentNames = Pick<DeploymentIdentity, 'identifier' | 'adopted'>;

export function objectName({ identifier, adopted }: DeploymentNames): string {
  return adopted?.name ?? identifier;
}

/** A new container has the deployment's name, so that `kubectl logs` and events are easy to read. */
export function containerName({ identifier, adopted }: DeploymentNames): string {
  return adopted?.container ?? identifier;
}

/** False if the object only has the right name: it has replaced the adopted one, or has another identifier. */
export function belongsTo(metadata: ObjectMeta, { identifier, adopted }: DeploymentNames): boolean {
  if (adopted) return metadata.uid === adopted.uid;
  return (metadata.annotations?.[annotationNames.identifier] ?? identifier) === identifier;
}

/**
 * Whether the object belongs to this deployment of this installation. Several installations can use one cluster, and other tools overwrite
 * the managed-by label. Old objects have no installation ID: they are ours if we know their UID.
 */
export function isOurs(
  metadata: ObjectMeta,
  known: DeploymentNames & { readonly installation: string; readonly uid: string | null },
): boolean {
  const { installation, uid, adopted } = known;
  if (!belongsTo(metadata, known)) return false;
  const maker = metadata.annotations?.[annotationNames.installation];
  if (maker !== undefined) return maker === installation;
  return Boolean(adopted) || (isManaged(metadata) && metadata.uid === uid);
}

/** Whether another installation created the object. `kubectl expose` copies our labels, but not this annotation. */
export function isMadeElsewhere(
  metadata: ObjectMeta,
  { installation }: { readonly installation: string },
): boolean {
  const maker = metadata.annotations?.[annotationNames.installation];
  return maker !== undefined && maker !== installation;
}

/** The owner of an object, from its annotations. */
export type Ownership = {
  /** The revision that was applied last; 0 if the annotation is missing or invalid. */
  readonly revision: number;
  /** Empty if the annotation is missing. */
  readonly userId: string;
  /** Empty if the annotation is missing. */
  readonly requestId: string;
  /** Null if the annotation is missing, as on objects of older versions. */
  readonly installation: string | null;
};

export function readOwnership(metadata: ObjectMeta): Ownership {
  const annotations = metadata.annotations ?? {};
  const revisionText = annotations[annotationNames.revision] ?? '';
  return {
    revision: /^[0-9]{1,15}$/.test(revisionText) ? Number(revisionText) : 0,
    userId: annotations[annotationNames.userId] ?? '',
    requestId: annotations[annotationNames.request] ?? '',
    installation: annotations[annotationNames.installation] ?? null,
  };
}

/** Labels of the objects. They override the user's labels. An adopted Deployment keeps its name label. */
export function ownLabels(identity: DeploymentIdentity): Record<string, string> {
  const marks = { [labelNames.managedBy]: managerName, [labelNames.user]: identity.userLabel };
  return identity.adopted ? marks : { ...selectorLabels(identity), ...marks };
}

/** Must always be the same for an identifier, because a Deployment's selector is immutable. */
export function selectorLabels(
  identity: Pick<DeploymentIdentity, 'identifier'>,
): Record<string, string> {
  return { [labelNames.managedBy]: managerName, [labelNames.name]: identity.identifier };
}

export function ownAnnotations(identity: DeploymentIdentity): Record<string, string> {
  return {
    [annotationNames.revision]: String(identity.revision),
    [annotationNames.request]: identity.requestId,
    [annotationNames.userId]: identity.userId,
    [annotationNames.installation]: identity.installation,
    ...(identity.adopted && { [annotationNames.identifier]: identity.identifier }),
  };
}

/**
 * The merge patch of the metadata that removes our marks.
 *
 * @param managedBy the label's value to restore, unless another tool has already set its own
 */
export function withoutMarks(metadata: ObjectMeta, managedBy: string | null): object {
  const { restartedAt: _restartedAt, ...marks } = annotationNames;
  return {
    labels: {
      [labelNames.user]: null,
      ...(isManaged(metadata) && { [labelNames.managedBy]: managedBy }),
    },
    annotations: Object.fromEntries(Object.values(marks).map((name) => [name, null])),
  };
}
