/** Checks a change against what runs, and what it refers to. Pure. Start with preflight.ts. */
export { checkBackupSecret } from './backup-secret.ts';
export { toUsageAfter } from './comparison.ts';
export {
  addEffects,
  assumeState,
  assumeSurroundings,
  type Effects,
  writesAssumedClaim,
} from './effects.ts';
export { judgeDeletion, preflight, toPublicWarning } from './preflight.ts';
export { addReservedUses, keepsPods, toPodAfter } from './reserved-uses.ts';
export { listUnknownTargets } from './rules/ports.ts';
export { checkRunQuota } from './rules/quotas.ts';
export * from './types.ts';
export { hasAmpleRoom, needsRoom, toDemand, toRemovalIncreases } from './usage/demand.ts';
export { listEarlyReferences } from './usage/expansion.ts';
export { listServedPorts } from './usage/ports.ts';
export { listReferences } from './usage/references.ts';
export { formatGateway } from './usage/serving.ts';
export type { Usage } from './usage/usage.ts';
export { toClaimUsers } from './usage/volumes.ts';
