import { describe, expect, it } from 'vitest';
import { countMissedBackups, missedBackupsMax } from './backup-schedule.ts';

describe('countMissedBackups', () => {
  it.each([
    ['before the next time', '0 3 * * *', '2026-12-23T02:59', 0],
    ['while a backup may still run', '0 3 * * *', '2026-12-23T03:59', 0],
    ['after that', '0 3 * * *', '2026-12-23T04:00', 1],
    ['50 hours later', '0 3 * * *', '2026-12-24T05:00', 2],
    ['only scheduled days', '0 3 * * MON', '2026-12-29T05:00', 1],
    ['up to a limit', '@every 1s', '2036-01-01T00:00', missedBackupsMax],
    ['nothing for an invalid schedule', '0 3 30 2 *', '2036-01-01T00:00', 0],
  ])('counts %s', (_what, schedule, now, missed) => {
    const sinceMs = Date.parse('2026-12-22T03:00:00Z');
    expect(countMissedBackups({ schedule, sinceMs, nowMs: Date.parse(`${now}:00Z`) })).toBe(missed);
  });
});
