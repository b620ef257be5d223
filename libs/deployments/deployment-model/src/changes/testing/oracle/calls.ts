/** What the plans for the Deployment, the Service and the Ingress have in common. */

import { isObject, labelNames } from '@windlass/base';
import type { KubeObject } from '@windlass/kube-types';
import type { ClusterState, PlannedCall, PlannedKind, WantedChange } from '../../objects.ts';
import { isOursHere } from '../../ownership.ts';
import { type DeploymentIdentity, readOwnership } from './spec.ts';

/** Other tools, such as Helm, overwrite the managed-by label. With this, each change sets it again. */
export function unmarked<T extends KubeObject>(manifest: T): T {
  const labels = { ...manifest.metadata.labels, [labelNames.managedBy]: '' };
  return { ...manifest, metadata: { ...manifest.metadata, labels } };
}

/** An identity without a user. It differs from the real one, so its labels and annotations are always written. */
export function nobody(identity: DeploymentIdentity): DeploymentIdentity {
  return { ...identity, userId: '', userLabel: '', requestId: '', revision: 0 };
}

export function patchCall(kind: PlannedKind, live: KubeObject, patch: unknown): PlannedCall | null {
  if (!isObject(patch)) return null;
  const { resourceVersion } = live.metadata;
  const metadata = isObject(patch['metadata']) ? patch['metadata'] : {};
  return { kind, verb: 'patch', patch: { ...patch, metadata: { ...metadata, resourceVersion } } };
}

export function deletion(kind: PlannedKind, { metadata }: KubeObject): PlannedCall {
  const { uid = '', resourceVersion = '' } = metadata;
  return { kind, verb: 'delete', uid, resourceVersion };
}

/** The call for an object that the spec doesn't have. Objects of others stay. */
export function removal(
  kind: PlannedKind,
  live: KubeObject | null,
  change: WantedChange,
): PlannedCall | null {
  if (live === null || !isOursHere(kind, live, change)) return null;
  return live.metadata.deletionTimestamp === undefined ? deletion(kind, live) : null;
}

/** Whether somebody else has deleted the field's object. False if this change sets it, because it is then created again. */
export function wasRemoved(
  field: 'service' | 'ingress',
  { patch, applied }: WantedChange,
  { deployment }: ClusterState,
): boolean {
  return (
    deployment !== null &&
    applied?.spec[field] !== undefined &&
    readOwnership(deployment.metadata).revision === applied.revision &&
    patch !== null &&
    !(field in patch)
  );
}
