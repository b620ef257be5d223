/** The types and rules of Kubernetes, without any I/O. README.md lists the topics. */
export { getChangedAtMs } from './changed-at.ts';
export { describeSchedule, isTimeZone, nextRun } from './cron.ts';
export * from './gateway-api.ts';
export {
  databaseAccountName,
  isManaged,
  labelNames,
  managerName,
  userLabelValue,
} from './labels.ts';
export { isOnLostNode } from './lost-nodes.ts';
export { namespaceDeletedReason } from './namespaces.ts';
export {
  describeLostVolumeUser,
  describeStuckPod,
  findNodeProblem,
  isNodeReason,
  type NodeProblem,
  NodeReason,
} from './node-problems.ts';
export type * from './objects.ts';
export {
  findPodCondition,
  isStuckTerminating,
  isTerminated,
  listMountedVolumeClaims,
} from './pods.ts';
export { parseQuantityNanos } from './quantity.ts';
export {
  assumeUsed,
  describeQuotaShortage,
  findQuotaShortage,
  formatQuotaAmount,
  parseQuotaProblem,
  type QuotaAmounts,
  type QuotaProblem,
  type QuotaShortage,
} from './quota.ts';
export {
  maxAmounts,
  multiplyAmounts,
  subtractAmounts,
  sumAmounts,
  toClaimAmounts,
  toPodAmounts,
  toServiceAmounts,
} from './quota-amounts.ts';
export { recountPods } from './recount-pods.ts';
export { secretBytesMax, secretKeyForm, secretKeyPattern, secretLabel } from './secrets.ts';
export { findDefaultStorageClass } from './storage-classes.ts';
