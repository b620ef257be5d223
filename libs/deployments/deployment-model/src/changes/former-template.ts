/**
 * Finds the pod template that a rollback restores. As with `kubectl rollout undo`, it includes
 * changes made outside of Windlass.
 */
import { canonicalJson } from '@windlass/base';
import type { PodTemplate, ReplicaSet } from '@windlass/kube-model';
import { readPod } from '../pod/index.ts';
import { withLocksVolumeOf } from '../pod/locks.ts';
import { withFiles } from '../spec/files.ts';
import {
  containerName,
  type DeploymentIdentity,
  readOwnership,
  readRestored,
} from '../spec/index.ts';
import { hasPodDefault, withAlwaysPull } from '../spec/pod-defaults.ts';
import type { DesiredChange } from './objects.ts';
import { reapply } from './plan-deployment.ts';

const revisionName = 'deployment.kubernetes.io/revision';

/**
 * Returns the template of the newest ReplicaSet that matches the rollback target's hash, labels and
 * annotations. Null if that ReplicaSet no longer exists.
 *
 * @param replicaSets the Deployment's ReplicaSets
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
    .find(
      (template) =>
        toMetadataKey(readPod(template, '')) === toMetadataKey({ ...spec, ...restored }),
    );
  if (found === undefined || !restored?.isNamed) return found ?? null;
  // The user named this revision, so its spec overrides outside changes, except for `restartedAt`.
  const { restartedAt: _restartedAt, ...fields } = spec;
  const main = containerName(identity);
  const reapplied = withLocksVolumeOf(
    reapply({ template: found }, fields, main)['template'],
    found,
  );
  const isPulled = hasPodDefault(found, 'imagePullPolicy');
  const template = isPulled ? withAlwaysPull(reapplied, spec, main) : reapplied;
  return spec.files ? withFiles(template, spec.files, identity) : template;
}

function toMetadataKey({ labels = {}, annotations = {} }): string {
  return canonicalJson([labels, annotations]);
}

/**
 * ReplicaSets from before the adoption were never checked against the policy. They lack our request
 * ID, because Kubernetes only copies a Deployment's annotations to its current ReplicaSet.
 */
function isBeforeAdoption({ metadata }: ReplicaSet, identity: DeploymentIdentity): boolean {
  return Boolean(identity.adopted) && readOwnership(metadata).requestId !== identity.requestId;
}

/** Returns the template without the `pod-template-hash` label. */
function getTemplate({ spec }: ReplicaSet): PodTemplate {
  const { metadata, ...template } = spec?.template ?? {};
  const { 'pod-template-hash': _hash, ...labels } = metadata?.labels ?? {};
  return { ...template, metadata: { ...metadata, labels } };
}

function getRevision({ metadata }: ReplicaSet): number {
  return Number(metadata.annotations?.[revisionName] ?? 0);
}
