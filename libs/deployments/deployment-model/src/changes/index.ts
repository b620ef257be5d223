/** Decides which Kubernetes calls change a deployment. Pure. Start with plan-revision.ts, then read plan-change.ts. */
export { formerTemplate } from './former-template.ts';
export type { ClusterState, PlannedCall, PlannedKind, WantedChange } from './objects.ts';
export { createdFor } from './ownership.ts';
export {
  Obstacle,
  type Plan,
  planDeletion,
} from './plan-change.ts';
export { findUnexpectedRevision } from './plan-deployment.ts';
export { type PutState, planPut } from './plan-put.ts';
export { planRevision } from './plan-revision.ts';
export { podRevision } from './pod-revision.ts';
export { podSelector } from './pod-selector.ts';
export { predictPod } from './predict-pod.ts';
export {
  type AwaitedRevision,
  findReplacedFields,
  isOverwritten,
  isScaling,
} from './superseded.ts';
