/**
 * Determines who owns a Deployment, from its labels and annotations. Only this file reads and
 * writes the annotations.
 */

import { isManaged, labelNames, managerName, type ObjectMeta } from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
import type { DeploymentIdentity } from './types.ts';

export const annotationNames = {
  revision: 'windlass.dev/revision',
  request: 'windlass.dev/request',
  userId: 'windlass.dev/user-id',
  installation: 'windlass.dev/installation',
  /**
   * Only set if the deployment is adopted or has a long-form identifier. Otherwise, the object's
   * name is the identifier.
   */
  identifier: 'windlass.dev/identifier',
  /** The spec's `release` as JSON. Without it, a restore or a takeover would drop the release. */
  release: 'windlass.dev/release',
  /** The default that Windlass has chosen. With another value, the field is somebody else's. */
  minReadySeconds: 'windlass.dev/min-ready-seconds',
  /** The last two are on the pods. */
  restartedAt: 'windlass.dev/restarted-at',
  /** See pod-defaults.ts. */
  defaults: 'windlass.dev/defaults',
} as const;

/** Not allowed as identifiers, because the API's routes use them (`/api/v1/deployments/requests`). */
export const reservedIdentifiers: readonly string[] = ['requests'];

/** The fields needed to find the Kubernetes Deployment and its main container. */
export type DeploymentNames = Pick<DeploymentIdentity, 'identifier' | 'adopted'>;

export function objectName({ identifier, adopted }: DeploymentNames): string {
  return adopted?.name ?? shortName(identifier);
}

/** A new container has the deployment's name, so that `kubectl logs` and events are easy to read. */
export function containerName({ identifier, adopted }: DeploymentNames): string {
  return adopted?.container ?? shortName(identifier);
}

/**
 * False if only the name matches: the object has replaced the adopted one, or has another
 * identifier. If `web.shop` is created after `web` was deleted, it inherits any leftover objects,
 * as a reused identifier does.
 */
export function belongsTo(metadata: ObjectMeta, { identifier, adopted }: DeploymentNames): boolean {
  if (adopted) return metadata.uid === adopted.uid;
  const marked = metadata.annotations?.[annotationNames.identifier] ?? identifier;
  return shortName(marked) === shortName(identifier);
}

/**
 * Whether the object belongs to this deployment of this installation. Several installations can use one cluster, and other tools overwrite
 * the managed-by label. If someone has removed the installation ID, the UID decides.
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
export function isFromOtherInstallation(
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
  /** Null if the annotation is missing. */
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
  return { [labelNames.managedBy]: managerName, [labelNames.name]: shortName(identity.identifier) };
}

export function ownAnnotations(identity: DeploymentIdentity): Record<string, string> {
  const { identifier, adopted } = identity;
  const needsIdentifier = Boolean(adopted) || shortName(identifier) !== identifier;
  return {
    [annotationNames.revision]: String(identity.revision),
    [annotationNames.request]: identity.requestId,
    [annotationNames.userId]: identity.userId,
    [annotationNames.installation]: identity.installation,
    ...(needsIdentifier && { [annotationNames.identifier]: identifier }),
  };
}

/**
 * A merge patch that removes the Windlass labels and annotations.
 *
 * @param managedBy the managed-by value to restore, unless another tool has already set its own
 */
export function toUnadoptPatch(metadata: ObjectMeta, managedBy: string | null): object {
  const { restartedAt: _restartedAt, defaults: _defaults, ...marks } = annotationNames;
  return {
    labels: {
      [labelNames.user]: null,
      ...(isManaged(metadata) && { [labelNames.managedBy]: managedBy }),
    },
    annotations: Object.fromEntries(Object.values(marks).map((name) => [name, null])),
  };
}
