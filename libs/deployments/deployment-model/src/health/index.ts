/** The health of a rollout, and the reason for it. Pure. Start with rollout-health.ts. */

export * from './crash-log.ts';
export * from './evidence.ts';
export type { HealthFacts } from './facts.ts';
export { findNewestPods, findOwnPods } from './newest-pods.ts';
export { findPodsNeedingEvents } from './pod-problem.ts';
export { isCrash, mayBeRepaired } from './problem.ts';
export {
  assessOutgoingPods,
  assessRollout,
  isComplete,
  needsPods,
} from './rollout-health.ts';
export * from './types.ts';
