import { isManaged } from '@windlass/base';
import type { KubeObject, ReplicaSet } from '@windlass/kube-types';
import { type DeploymentSpec, isOurs, readOwnership } from '../spec/index.ts';
import type { DesiredChange, PlannedKind } from './objects.ts';

/** Whether Windlass owns this object, and may write to it. */
export function canWrite(
  kind: PlannedKind,
  { metadata }: KubeObject,
  change: Pick<DesiredChange, 'identity' | 'uid' | 'applied'> & { readonly spec?: DeploymentSpec },
): boolean {
  const { identity, uid, applied, spec } = change;
  if (kind === 'Deployment') {
    // After an unadoption, `kubectl rollout undo` can restore our annotations, but not our label.
    const isUnadopted = applied === null && !isManaged(metadata);
    return !isUnadopted && isOurs(metadata, { ...identity, uid });
  }
  // `kubectl expose` copies the labels of the Deployment, but sets no owner.
  const owner = metadata.ownerReferences?.find((reference) => reference.kind === 'Deployment');
  // An adoption only covers the Deployment. An existing Service or Ingress, such as one left by an
  // unadoption, isn't touched until the spec includes it.
  const isOlder = identity.adopted && readOwnership(metadata).requestId !== identity.requestId;
  const isDesired = spec?.[kind === 'Service' ? 'service' : 'ingress'] !== undefined;
  if (owner === undefined || (isOlder && !(isDesired && owner.controller))) return false;
  return isOurs({ ...metadata, uid: owner.uid }, { ...identity, uid });
}

/** The Service or Ingress, if an installation of Windlass has created it for this Deployment. Otherwise null. */
export function createdFor<T extends KubeObject>(
  deployment: KubeObject,
  object: T | null,
): T | null {
  const owner = object?.metadata.ownerReferences?.find(({ controller }) => controller === true);
  const isOwned = owner !== undefined && owner.uid === deployment.metadata.uid;
  return isOwned && object !== null && isManaged(object.metadata) ? object : null;
}

/**
 * The latest revision that used this ReplicaSet; null if it predates the adoption. Kubernetes
 * copies a Deployment's annotations to its current ReplicaSet only, so the pods need no revision
 * label, which would restart them.
 */
export function getPodRevision(
  { metadata }: Pick<ReplicaSet, 'metadata'>,
  requestId: string,
): number | null {
  const ownership = readOwnership(metadata);
  return ownership.requestId === requestId && ownership.revision > 0 ? ownership.revision : null;
}
