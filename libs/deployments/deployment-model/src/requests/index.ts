/** The states of a deployment request. Pure. Start with machine.ts. */
export {
  isDeleted,
  nextRequestState,
  operationType,
  type RequestState,
} from './machine.ts';
export { listOperations, operationProperties } from './operations.ts';
export { getReplayRole } from './replay-role.ts';
export * from './revision-error.ts';
export * from './types.ts';
