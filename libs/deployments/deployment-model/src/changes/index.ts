/** Decides which Kubernetes calls change a deployment. Pure. Start with plan-revision.ts, then read plan-change.ts. */

export { podSelector } from './calls.ts';
export { readCronJobEntries } from './cron-job-row.ts';
export { dependentRows, isInput, pickDependentFields } from './dependents.ts';
export {
  type Drift,
  driftReasons,
  findAutoscalerProblem,
  findDrift,
  findDriftBetween,
  findPartialChange,
  isRepairable,
  needsRepair,
} from './drift.ts';
export { formerTemplate } from './former-template.ts';
export { planLateCreation } from './late-creation.ts';
export type {
  ClusterState,
  DependentRow,
  DesiredChange,
  ManifestSettings,
  PlannedCall,
  PlannedKind,
} from './objects.ts';
export { toManifestSettings } from './objects.ts';
export { createdFor, getPodRevision, isShared } from './ownership.ts';
export { Obstacle, obstacleCodes, type Plan, planDeletion } from './plan-change.ts';
export { findLive } from './plan-dependents.ts';
export { findUnexpectedRevision } from './plan-deployment.ts';
export { type PutState, planPut } from './plan-put.ts';
export { planRevision } from './plan-revision.ts';
export { filesLabel } from './pod-rows.ts';
export { predictPods } from './predict-pod.ts';
export { choosePublication } from './route-row.ts';
export { autoscalerRow } from './scaling-rows.ts';
export { findUndelivered } from './undelivered.ts';
export { listedByLabel, volumeClaimLabel } from './volume-claim-row.ts';
export { listVolumeClaimUsers } from './volume-claim-users.ts';
