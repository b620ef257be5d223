/** The health of a rollout, and the reason for it. Pure. Start with rollout-health.ts. */

export { newestPods } from './newest-pods.ts';
export type { RolloutInput } from './objects.ts';
export { findUnstablePods } from './pod-problem.ts';
export { isCrash, progressReasons } from './reasons.ts';
export { isComplete, needsPods, rolloutHealth } from './rollout-health.ts';
export * from './types.ts';
