/**
 * Converts between a pod template and the flat fields of a spec. Pure. Start with types.ts, then
 * read to-pod.ts.
 */
export { listOtherContainers } from './containers.ts';
export { podSchema } from './gen/schema.ts';
export { locksAudience, locksName, toLocksData } from './locks.ts';
export { readPod } from './read-pod.ts';
export { toPod } from './to-pod.ts';
export * from './types.ts';
