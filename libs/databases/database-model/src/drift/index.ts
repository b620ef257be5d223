/** Compares a database with its spec, and decides what to do about each difference. Pure. */
export { groupFinishedRequests } from './finished-requests.ts';
export {
  type Difference,
  type FinishedRequest,
  nextFix,
  planDatabase,
  planSchedule,
  toAdoptedChange,
} from './plan-database.ts';
export { DriftAction, type DriftPolicy, driftFields } from './policy.ts';
export { isRepairThrottled, repairsPerHourMax } from './throttle.ts';
