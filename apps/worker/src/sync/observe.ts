/**
 * Converts a Deployment into a row. Pure. If the health depends on the pods, `podsVersion` is the
 * resource version of their list.
 */

import { required } from '@windlass/base';
import { hashPodSpec } from '@windlass/deployment-cluster';
import {
  containerName,
  type DeploymentNames,
  readOwnership,
  readPod,
  readRolloutFields,
} from '@windlass/deployment-model';
import type { ObservedDeployment } from '@windlass/deployment-store';
import { fieldManager, listOutsideChanges } from '@windlass/kube';
import type { Deployment } from '@windlass/kube-model';
import type { HealthAssessment } from './read-health.ts';

export function toObservedDeployment(
  names: DeploymentNames,
  object: Deployment,
  { health, podsVersion, isSettled, recheckInMs, node }: HealthAssessment,
): ObservedDeployment {
  const { metadata, spec, status } = object;
  const ownership = readOwnership(metadata);
  const running = readPod(spec?.template ?? {}, containerName(names));
  return {
    identifier: names.identifier,
    namespace: required(metadata.namespace, 'metadata.namespace'),
    uid: required(metadata.uid, 'metadata.uid'),
    resourceVersion: required(metadata.resourceVersion, 'metadata.resourceVersion'),
    generation: metadata.generation ?? 0,
    observedGeneration: status?.observedGeneration ?? 0,
    revision: ownership.revision,
    userId: ownership.userId,
    requestId: ownership.requestId,
    installation: ownership.installation,
    image: running.image ?? '',
    replicas: spec?.replicas ?? 1,
    readyReplicas: status?.readyReplicas ?? 0,
    updatedReplicas: status?.updatedReplicas ?? 0,
    availableReplicas: status?.availableReplicas ?? 0,
    paused: spec?.paused ?? false,
    health: health.health,
    healthReason: health.reason,
    healthMessage: health.message,
    healthFacts: health.facts,
    exitCode: health.exitCode,
    healthVersion: podsVersion ?? required(metadata.resourceVersion, 'metadata.resourceVersion'),
    conditions: (status?.conditions ?? []).map((condition) => ({
      type: condition.type,
      status: condition.status,
      reason: condition.reason ?? '',
      message: condition.message ?? '',
      lastTransitionTime: condition.lastTransitionTime ?? null,
    })),
    labels: metadata.labels ?? {},
    outsideChanges: listOutsideChanges(object, fieldManager),
    running: { ...running, ...readRolloutFields(spec ?? {}) },
    podHash: hashPodSpec(spec?.template ?? {}),
    node,
    isSettled,
    recheckInMs,
    createdAt: new Date(required(metadata.creationTimestamp, 'metadata.creationTimestamp')),
  };
}
