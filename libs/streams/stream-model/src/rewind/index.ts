/** Decides how a rewind changes the lease table. Pure. */
export { planRewind, type RewindPlan } from './plan.ts';
