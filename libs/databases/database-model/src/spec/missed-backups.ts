/** Compares a backup schedule with the time of the last good backup. */
import { nextRun } from './backup-schedule.ts';

/** Counting stops here. More would tell nobody anything new, and a schedule may run every second. */
export const missedBackupsMax = 10;

/** A backup may still be running this long after its time. Operations get as long by default. */
const backupGraceMs = 3_600_000;

type MissedBackupsInput = {
  readonly schedule: string;
  /** The last good backup, or when the schedule took effect, whichever is later. */
  readonly sinceMs: number;
  /** When the backups were read. With a later time, unread backups would count as missed. */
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
