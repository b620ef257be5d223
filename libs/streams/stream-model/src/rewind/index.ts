/** Decides how a rewind changes the lease table. Pure. */
export { type LeaseReset, planRewind, type RewindPlan } from './plan.ts';
