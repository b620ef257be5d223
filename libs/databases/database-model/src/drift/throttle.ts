/** Throttles repairs that another tool keeps reverting, so that they don't repeat endlessly. Pure. */

/** After this many repairs in an hour, a person must investigate: see the runbook drift-storm. */
export const repairsPerHourMax = 5;
/** Pause before the second repair. It doubles after each repair. */
const firstPauseMs = 30_000;

export function isRepairThrottled(
  { fixes, lastFixAt }: { readonly fixes: number; readonly lastFixAt: Date | null },
  nowMs: number,
): boolean {
  if (fixes === 0 || lastFixAt === null) return false;
  if (fixes >= repairsPerHourMax) return true;
  return nowMs < lastFixAt.getTime() + firstPauseMs * 2 ** (fixes - 1);
}
