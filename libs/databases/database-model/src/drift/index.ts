/** Compares a database with its spec, and decides what to do about each difference. Pure. */
export { finishedRequests } from './finished-requests.ts';
export {
  adoptedChange,
  type Difference,
  DriftAction,
  type DriftPolicy,
  type FinishedRequest,
  nextFix,
  planDatabase,
} from './plan-database.ts';
export { isRepairThrottled, repairsPerHourMax } from './throttle.ts';
