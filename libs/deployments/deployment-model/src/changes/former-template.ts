/** Finds the pod template that a rollback restores. Like `kubectl rollout undo`, that includes the changes of others. */
import { canonicalJson } from '@windlass/base';
import type { PodTemplate, ReplicaSet } from '@windlass/kube-types';
import { toFields } from '../pod/fields.ts';
import { readPod } from '../pod/index.ts';
import {
  containerName,
  type DeploymentIdentity,
  readOwnership,
  readRestored,
} from '../spec/index.ts';
import type { DesiredChange } from './objects.ts';
import { reapply } from './plan-deployment.ts';

const revisionName = 'deployment.kubernetes.io/revision';

/**
 * From the newest replica set with the version's hash, labels and annotations. Null if Kubernetes no longer has one.
 *
 * @param replicaSets those of the Deployment
 */
export function formerTemplate(
  { spec, patch, identity }: Pick<DesiredChange, 'spec' | 'patch' | 'identity'>,
  replicaSets: readonly ReplicaSet[],
  hashPod: (template: PodTemplate) => string,
): PodTemplate | null {
  const restored = readRestored(patch);
  const found = replicaSets
    .filter((set) => !isBeforeAdoption(set, identity))
    .toSorted((left, right) => getRevision(right) - getRevision(left))
    .map(getTemplate)
    .filter((template) => hashPod(template) === restored?.podHash)
    .find((template) => toMetadataKey(readPod(template, '')) === toMetadataKey(spec));
  if (found === undefined || !restored?.isNamed) return found ?? null;
  // The user has asked for this revision's spec, so it overrides what others had changed. A restart is no part of it.
  const { restartedAt: _restartedAt, ...fields } = spec;
  return toFields(reapply({ template: found }, fields, containerName(identity))['template']);
}

function toMetadataKey({ labels = {}, annotations = {} }): string {
  return canonicalJson([labels, annotations]);
}

/**
 * Nobody has checked such pods, so they may have rights that the adoption would reject. Kubernetes copies the annotations
 * of a Deployment to its current replica set, so the one that was checked and all later ones have ours.
 */
function isBeforeAdoption({ metadata }: ReplicaSet, identity: DeploymentIdentity): boolean {
  return Boolean(identity.adopted) && readOwnership(metadata).requestId !== identity.requestId;
}

/** Without the label that tells apart the pods of two replica sets. */
function getTemplate({ spec }: ReplicaSet): PodTemplate {
  const { metadata, ...template } = spec?.template ?? {};
  const { 'pod-template-hash': _hash, ...labels } = metadata?.labels ?? {};
  return { ...template, metadata: { ...metadata, labels } };
}

function getRevision({ metadata }: ReplicaSet): number {
  return Number(metadata.annotations?.[revisionName] ?? 0);
}
