/** Pods as Kubernetes shows them around the loss of a node. */
import type { ObjectCondition, Pod } from './objects.ts';

const createdAt = '2027-01-01T11:00:00Z';
export const lostAt = '2027-01-01T12:00:00Z';
const gracePeriodEndAt = '2027-01-01T12:05:30Z';

/** The last moment at which the node may still confirm that a deleted pod has stopped. */
export const inTimeMs = Date.parse(gracePeriodEndAt) + 60_000;
export const overdueMs = inTimeMs + 1;

const containersReady = { type: 'ContainersReady', status: 'True' };

export const ready = [{ type: 'Ready', status: 'True' }, containersReady];
export const markedByNodeController = [
  { type: 'Ready', status: 'False', lastTransitionTime: lostAt },
  containersReady,
];
export const starting = [
  { type: 'Ready', status: 'False', reason: 'ContainersNotReady' },
  { type: 'ContainersReady', status: 'False' },
];
export const evictedByTaint = [
  ...starting,
  { type: 'DisruptionTarget', status: 'True', reason: 'DeletionByTaintManager' },
];

type Details = {
  readonly node?: string;
  readonly phase?: string;
  readonly creationTimestamp?: string;
  readonly isDeleted?: boolean;
  readonly volumeClaims?: readonly string[];
};

export function buildPod(conditions: readonly ObjectCondition[], details: Details = {}): Pod {
  const { node = 'a', phase = 'Running', creationTimestamp = createdAt } = details;
  const { isDeleted = false, volumeClaims = [] } = details;
  const deletion = isDeleted ? { deletionTimestamp: gracePeriodEndAt } : {};
  const volumes = volumeClaims.map((name) => ({
    name,
    persistentVolumeClaim: { claimName: name },
  }));
  return {
    metadata: { name: 'web-1', namespace: 'shop', creationTimestamp, ...deletion },
    spec: { nodeName: node, containers: [], volumes },
    status: { phase, conditions },
  };
}
