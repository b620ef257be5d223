/** The types of operations, their queue, and which ones a PUT needs. Pure. Start with types/rules.ts. */

export { readAdoption } from './adoption.ts';
export { isRescue, listOvertaken } from './early-start.ts';
export { describeStuck, describeWayOut, explainWait, toCancelStep } from './explain-wait.ts';
export { findConflict } from './find-conflict.ts';
export { FinalStatus, failureStatuses } from './next-step.ts';
export { type OperationMark, readMark } from './operation-mark.ts';
export { findChangeProblems, type PutPlan, planPut } from './plan-put.ts';
export {
  canCancel,
  isDeletion,
  planSkips,
  type Settlement,
  stopDependents,
} from './queue.ts';
export { operationRules } from './types/index.ts';
