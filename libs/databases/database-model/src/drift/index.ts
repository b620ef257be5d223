/** Compares a database with its spec, and decides what to do about each difference. Pure. */
export { groupFinishedRequests } from './finished-requests.ts';
export {
  type Difference,
  DriftAction,
  type DriftPolicy,
  driftFields,
  type FinishedRequest,
  nextFix,
  planDatabase,
  planSchedule,
  toAdoptedChange,
} from './plan-database.ts';
export { isRepairThrottled, repairsPerHourMax } from './throttle.ts';
