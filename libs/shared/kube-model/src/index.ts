/** The types and rules of Kubernetes, without any I/O. README.md lists the topics. */
export { describeSchedule, isTimeZone, nextRun } from './cron.ts';
export { isManaged, labelNames, managerName, userLabelValue } from './labels.ts';
export {
  describeLostUser,
  describeStuckPod,
  findNodeProblem,
  findPodCondition,
  isNodeReason,
  isOnLostNode,
  isStuckTerminating,
  isTerminated,
  listMountedVolumeClaims,
  NodeReason,
} from './lost-nodes.ts';
export { namespaceDeletedReason } from './namespaces.ts';
export type * from './objects.ts';
export { parseQuantityNanos } from './quantity.ts';
export { secretBytesMax, secretKeyForm, secretKeyPattern } from './secrets.ts';
