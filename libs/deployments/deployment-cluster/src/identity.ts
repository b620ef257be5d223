/** How the objects in a cluster show the revision that they belong to. */
import { annotationNames, type DeploymentIdentity } from '@windlass/deployment-model';
import { fieldManager, ownsField, toUserLabel } from '@windlass/kube';
import type { Deployment } from '@windlass/kube-model';

/** The values for the labels and annotations of a revision's objects. */
export function toIdentity(
  revision: Omit<DeploymentIdentity, 'requestId' | 'userLabel'> & { readonly request: string },
): DeploymentIdentity {
  return { ...revision, requestId: revision.request, userLabel: toUserLabel(revision.userId) };
}

/**
 * True if Windlass has written the Deployment's revision annotation. False if another tool has
 * restored an older revision, for example `kubectl rollout undo`.
 */
export function isWindlassRevision(deployment: Deployment): boolean {
  return ownsField(deployment, fieldManager, ['metadata', 'annotations', annotationNames.revision]);
}
