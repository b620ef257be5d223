import { nextRun } from '@windlass/kube-model';
import type { SpecChange } from './operations.ts';
import type { DatabaseSpec } from './types.ts';

/** Counting stops here, because a schedule may run every second. */
export const missedBackupsMax = 10;

/** A backup may still be running this long after its time. This is also the default timeout of operations. */
export const backupGraceMs = 3_600_000;

type MissedBackupsInput = {
  readonly schedule: string;
  /** The last good backup, or when the schedule took effect, whichever is later. */
  readonly sinceMs: number;
  /**
   * When the backups were last listed. A later time would count backups made since then as missed.
   */
  readonly nowMs: number;
};

/** How many scheduled times have passed without a backup: 0 to `missedBackupsMax`. */
export function countMissedBackups({ schedule, sinceMs, nowMs }: MissedBackupsInput): number {
  let after = new Date(sinceMs);
  for (let missed = 0; missed < missedBackupsMax; missed += 1) {
    const run = nextRun(schedule, after);
    if (!run.ok || run.value.getTime() + backupGraceMs > nowMs) return missed;
    after = run.value;
  }
  return missedBackupsMax;
}

/** Daily, between 01:00 and 05:00 UTC. The time depends on the name, so that backups don't all start at once. */
export function chooseSchedule(resourceName: string): string {
  let minutes = 0;
  for (const character of resourceName) minutes = (minutes * 31 + character.charCodeAt(0)) % 240;
  return `${minutes % 60} ${1 + Math.floor(minutes / 60)} * * *`;
}

/** Whether there is no schedule before or after a change. Declining backups then needs nothing from the cluster. */
export function staysUnscheduled(operation: {
  readonly spec: DatabaseSpec;
  readonly change: SpecChange;
}): boolean {
  const { spec, change } = operation;
  return spec.backupSchedule === null && (change.backupSchedule ?? null) === null;
}
