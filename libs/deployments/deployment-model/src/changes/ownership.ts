import { isManaged, type KubeObject, type ReplicaSet } from '@windlass/kube-model';
import { isOurs, readOwnership } from '../spec/index.ts';
import { getOwnedFields } from './lost-fields.ts';
import type { DependentRow, DesiredChange } from './objects.ts';

/** Whether Windlass owns this Deployment, and may write to it. */
export function canWrite(
  { metadata }: KubeObject,
  { identity, uid, applied }: Pick<DesiredChange, 'identity' | 'uid' | 'applied'>,
): boolean {
  // After an unadoption, `kubectl rollout undo` can restore our annotations, but not our label.
  const isUnadopted = applied === null && !isManaged(metadata);
  return !isUnadopted && isOurs(metadata, { ...identity, uid });
}

/** Whether the row's objects have no owner, and outlive the deployment. */
export function isShared({ role }: DependentRow): boolean {
  return role === 'shared' || role === 'storage';
}

export function canWriteDependent(
  row: DependentRow,
  { metadata }: KubeObject,
  { identity, uid, spec }: Pick<DesiredChange, 'identity' | 'uid' | 'spec'>,
): boolean {
  if (isShared(row)) return false;
  const { field, role } = row;
  const isThisRequest = readOwnership(metadata).requestId === identity.requestId;
  const owner = metadata.ownerReferences?.find((reference) => reference.kind === 'Deployment');
  // A copy of our manifest has our labels and annotations, but no owner, and we never wrote to it.
  if (owner === undefined)
    return isThisRequest && (role === 'input' || getOwnedFields({ metadata }) !== undefined);
  // The files of an earlier deployment with this name may be another user's. A dry run would show them.
  if (role === 'input' && !isThisRequest && owner.uid !== uid) return false;
  // An adoption only covers the Deployment. An existing object, such as one left by an unadoption,
  // isn't touched until the spec includes it.
  const isOlder = identity.adopted && !isThisRequest;
  if (isOlder && !(spec[field] !== undefined && owner.controller)) return false;
  return isOurs({ ...metadata, uid: owner.uid }, { ...identity, uid });
}

/** The object, if an installation of Windlass has created it for this Deployment. Otherwise null. */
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
