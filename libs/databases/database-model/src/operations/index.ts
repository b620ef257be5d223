/** Decides which operations a PUT needs, and the next step of an operation. Pure. */

export { readAdoption, toAdoptedMetadata, toUnadoptedMetadata } from './adoption.ts';
export { findConflict } from './find-conflict.ts';
export {
  FinalStatus,
  failureStatuses,
  findSuccessor,
  nextStep,
  type Observation,
  type Step,
  type Write,
} from './next-step.ts';
export {
  type OperationMark,
  readMark,
  readMarkedSpec,
  toMarkAnnotations,
} from './operation-mark.ts';
export {
  findChangeProblems,
  type PutPlan,
  planPut,
} from './plan-put.ts';
