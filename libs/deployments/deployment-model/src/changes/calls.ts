/** Helpers for planning calls to the Deployment, the Service and the Ingress. */

import { isObject } from '@windlass/base';
import type { Deployment, KubeObject } from '@windlass/kube-types';
import { type Fields, toFields } from '../pod/fields.ts';
import {
  type DeploymentIdentity,
  ownAnnotations,
  ownLabels,
  readOwnership,
} from '../spec/index.ts';
import type { ClusterState, DesiredChange, PlannedCall, PlannedKind } from './objects.ts';
import { canWrite } from './ownership.ts';

/**
 * Adds the Windlass labels and annotations. Every change sets them, because Helm may overwrite
 * them.
 */
export function withOwnMetadata(
  identity: DeploymentIdentity,
  { labels, annotations }: Fields,
): Fields {
  return {
    labels: { ...toFields(labels), ...ownLabels(identity) },
    annotations: { ...toFields(annotations), ...ownAnnotations(identity) },
  };
}

export function toPatchCall(
  kind: PlannedKind,
  live: KubeObject,
  patch: unknown,
): PlannedCall | null {
  if (!isObject(patch)) return null;
  const { resourceVersion } = live.metadata;
  return {
    kind,
    verb: 'patch',
    patch: { ...patch, metadata: { ...toFields(patch['metadata']), resourceVersion } },
  };
}

export function toDeleteCall(kind: PlannedKind, { metadata }: KubeObject): PlannedCall {
  const { uid = '', resourceVersion = '' } = metadata;
  return { kind, verb: 'delete', uid, resourceVersion };
}

/** Deletes an object that is no longer in the spec, but only if Windlass owns it. */
export function planRemoval(
  kind: PlannedKind,
  live: KubeObject | null,
  change: DesiredChange,
): PlannedCall | null {
  if (live === null || !canWrite(kind, live, change)) return null;
  return live.metadata.deletionTimestamp === undefined ? toDeleteCall(kind, live) : null;
}

/**
 * Creates a missing object. If it was deleted outside of Windlass, it is only recreated by a change
 * that sets its field.
 */
export function planCreateCall(
  kind: 'Service' | 'Ingress',
  object: object,
  { patch, applied }: DesiredChange,
  { deployment }: ClusterState,
): PlannedCall | null {
  const field = kind === 'Service' ? 'service' : 'ingress';
  const wasRemoved =
    deployment !== null &&
    applied?.spec[field] !== undefined &&
    readOwnership(deployment.metadata).revision === applied.revision;
  return wasRemoved && patch !== null && !(field in patch)
    ? null
    : { kind, verb: 'create', object };
}

/**
 * The Deployment's selector as plain labels. A Service doesn't support `matchExpressions`, so their
 * keys get the values from the pod template.
 */
export function podSelector({ spec }: Deployment): Readonly<Record<string, string>> {
  const { matchLabels, matchExpressions = [] } = spec?.selector ?? {};
  const labels = Object.entries(spec?.template?.metadata?.labels ?? {});
  const matched = labels.filter(([name]) => matchExpressions.some(({ key }) => key === name));
  return { ...Object.fromEntries(matched), ...matchLabels };
}
