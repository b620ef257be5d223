/** What the plans for the Deployment, the Service and the Ingress have in common. */

import { isObject } from '@windlass/base';
import type { KubeObject } from '@windlass/kube-types';
import { type Fields, toFields } from '../pod/fields.ts';
import {
  type DeploymentIdentity,
  ownAnnotations,
  ownLabels,
  readOwnership,
} from '../spec/index.ts';
import type { ClusterState, PlannedCall, PlannedKind, WantedChange } from './objects.ts';
import { isOursHere } from './ownership.ts';

/** Each change sets our marks again, because tools such as Helm overwrite them. */
export function nameMetadata(
  identity: DeploymentIdentity,
  { labels, annotations }: Fields,
): Fields {
  return {
    labels: { ...toFields(labels), ...ownLabels(identity) },
    annotations: { ...toFields(annotations), ...ownAnnotations(identity) },
  };
}

export function patchCall(kind: PlannedKind, live: KubeObject, patch: unknown): PlannedCall | null {
  if (!isObject(patch)) return null;
  const { resourceVersion } = live.metadata;
  return {
    kind,
    verb: 'patch',
    patch: { ...patch, metadata: { ...toFields(patch['metadata']), resourceVersion } },
  };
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
