import { describe, expect, it } from 'vitest';
import { describeSchedule, isTimeZone, nextRun } from './cron.ts';

/** A Tuesday. */
const after = new Date('2026-12-22T02:30:00Z');

describe('a schedule', () => {
  // The times are those of github.com/robfig/cron v3.0.1.
  it.each([
    ['0 3 * * *', '2026-12-22T03:00'],
    ['30 2 * * *', '2026-12-23T02:30'],
    [' 0  3\t* * ? ', '2026-12-22T03:00'],
    ['*/20 * * * *', '2026-12-22T02:40'],
    ['5/20 * * * *', '2026-12-22T02:45'],
    ['0 1-9/4,23 * * *', '2026-12-22T05:00'],
    ['0 3 * * 0', '2026-12-27T03:00'],
    ['0 3 * * sun,Mon', '2026-12-27T03:00'],
    ['0 3 1 FEB-apr *', '2027-02-01T03:00'],
    ['0 3 29 2 *', '2028-02-29T03:00'],
    // Either the day of the month or the day of the week may match.
    ['0 3 25 * MON', '2026-12-25T03:00'],
    ['0 3 30 2 MON', '2027-02-01T03:00'],
    ['0 3 */2 * MON', '2026-12-23T03:00'],
    ['0 3 */1 * MON', '2026-12-28T03:00'],
    ['@hourly', '2026-12-22T03:00'],
    ['@daily', '2026-12-23T00:00'],
    ['@midnight', '2026-12-23T00:00'],
    ['@weekly', '2026-12-27T00:00'],
    ['@monthly', '2027-01-01T00:00'],
    ['@yearly', '2027-01-01T00:00'],
    ['@annually', '2027-01-01T00:00'],
    ['@every 1h30m', '2026-12-22T04:00'],
  ])('%s runs next at %s', (schedule, time) => {
    expect(nextRun(schedule, after)).toEqual({ ok: true, value: new Date(`${time}:00Z`) });
  });

  it.each([
    ['0 3 * * 7', 'must have 0 to 6 or SUN to SAT as day of the week, not 7'],
    ['0 3 L * *', 'must have 1 to 31 as day of the month, not L'],
    ['0 3 15W * *', 'must have 1 to 31 as day of the month, not 15W'],
    ['0 3 * * MON#1', 'must have 0 to 6 or SUN to SAT as day of the week, not MON#1'],
    ['0 3 * * 5L', 'day of the week'],
    ['0 3 * * FRI-MON', 'day of the week'],
    ['0 3 * * Monday', 'day of the week'],
    ['0 3 * MON *', 'must have 1 to 12 or JAN to DEC as month, not MON'],
    ['0 3 * 0 *', 'month'],
    ['0 3 0 * *', 'day of the month'],
    ['0 24 * * *', 'must have 0 to 23 as hour, not 24'],
    ['60 3 * * *', 'minute'],
    ['*/0 3 * * *', 'minute'],
    ['1-2-3 3 * * *', 'minute'],
    ['1/2/3 3 * * *', 'minute'],
    ['1e1 3 * * *', 'minute'],
    ['-1 3 * * *', 'minute'],
    ['0 3 30 2 *', 'must have a day that exists'],
    ['0 3 31 4,6,9,11 *', 'must have a day that exists'],
    ['0 0 3 * * *', 'five fields'],
    ['3 * * *', 'five fields'],
    ['', 'five fields'],
    ['@reboot', 'five fields'],
    ['@every', 'five fields'],
    ['@every 0s', 'at least one second'],
    ['TZ=UTC 0 3 * * *', 'five fields'],
    ['CRON_TZ=Europe/Berlin 0 3 * * *', 'five fields'],
    ['TZ=UTC @daily', 'five fields'],
  ])('must not be %s', (schedule, error) => {
    expect(nextRun(schedule, after)).toEqual({ ok: false, error: expect.stringContaining(error) });
  });
});

describe('describeSchedule', () => {
  it.each([
    ['0 3 * * *', 'daily at 03:00 UTC'],
    ['@daily', 'daily at 00:00 UTC'],
    ['5 23 ? * sat', 'every Saturday at 23:05 UTC'],
    ['30 4 15 * *', 'monthly on day 15 at 04:30 UTC'],
    ['@hourly', 'every hour'],
    ['10 */6 * * *', 'every 6 hours'],
    ['*/15 * * * *', 'every 15 minutes'],
    ['* * * * *', 'every minute'],
    ['@every 1h30m', 'every 1h30m'],
  ])('calls %s "%s"', (schedule, words) => {
    expect(describeSchedule(schedule)).toBe(words);
  });

  it.each([
    '0 */5 * * *',
    '*/15 3 * * *',
    '0 3 * * 1-5',
    '0 3 1 * MON',
    '@yearly',
    '60 * * * *',
    '',
  ])('leaves "%s" as it is', (schedule) => {
    expect(describeSchedule(schedule)).toBe(schedule);
  });
});

describe('a time zone', () => {
  it.each([
    ['0 3 * * *', 'Europe/Berlin', '2026-12-22T02:30', '2026-12-23T02:00'],
    ['0 23 * * MON', 'America/St_Johns', '2026-12-22T02:00', '2026-12-22T02:30'],
    ['0 0 1 1 *', 'Pacific/Kiritimati', '2026-12-22T02:30', '2026-12-31T10:00'],
    // The clocks skip 02:30 in March, and repeat it in October.
    ['30 2 * * *', 'Europe/Berlin', '2027-03-27T12:00', '2027-03-29T00:30'],
    ['30 3 * * *', 'Europe/Berlin', '2027-03-27T12:00', '2027-03-28T01:30'],
    ['30 2 * * *', 'Europe/Berlin', '2027-10-30T12:00', '2027-10-31T00:30'],
    ['30 2 * * *', 'Europe/Berlin', '2027-10-31T00:30', '2027-10-31T01:30'],
  ])('moves %s in %s, after %s, to %s', (schedule, zone, from, next) => {
    const value = new Date(`${next}Z`);
    expect(nextRun(schedule, new Date(`${from}Z`), zone)).toEqual({ ok: true, value });
  });

  it('has a name that Kubernetes accepts', () => {
    const valid = ['UTC', 'Etc/UTC', 'Etc/GMT+5', 'Asia/Kolkata', 'America/Port-au-Prince'];
    const invalid = ['utc', 'Local', 'PST', '+01:00', 'Europe/BERLIN', 'Mars/Olympus'];
    expect([...valid, ...invalid].filter(isTimeZone)).toEqual(valid);
  });
});
