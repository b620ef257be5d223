/** Helpers for planning calls to the Deployment and its dependent objects. */

import { isObject } from '@windlass/base';
import type { Deployment, KubeObject } from '@windlass/kube-model';
import { type Fields, toFields } from '../pod/fields.ts';
import { type DeploymentIdentity, ownAnnotations, ownLabels } from '../spec/index.ts';
import type { PlannedCall, PlannedKind } from './objects.ts';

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

/** Null if the patch is empty. The call fails if the object has changed since it was read. */
export function toPatchCall(
  kind: PlannedKind,
  live: KubeObject,
  patch: unknown,
): PlannedCall | null {
  if (!isObject(patch)) return null;
  const { name = '', resourceVersion } = live.metadata;
  return {
    kind,
    name,
    verb: 'patch',
    patch: { ...patch, metadata: { ...toFields(patch['metadata']), resourceVersion } },
  };
}

export function toDeleteCall(kind: PlannedKind, { metadata }: KubeObject): PlannedCall {
  const { name = '', uid = '', resourceVersion = '' } = metadata;
  return { kind, name, verb: 'delete', uid, resourceVersion };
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
