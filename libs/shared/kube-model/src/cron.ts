/**
 * Reads cron schedules as Kubernetes does, because backups and jobs become CronJobs. Other cron libraries accept
 * more, such as 7 for Sunday, `L` or `MON#1`. Kubernetes rejects such a CronJob.
 *
 * The rules are those of `ParseStandard` in github.com/robfig/cron v3, without `TZ=`. A few oddities are rejected
 * as well, such as `+5` and a trailing comma.
 */
import { fail, ok, type Result } from '@windlass/base';

type Field = {
  readonly title: string;
  readonly min: number;
  readonly max: number;
  /** In the order of their numbers, from `min`. */
  readonly names: readonly string[];
};

const monthNames = 'JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC'.split(' ');
const weekdayNames = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');
const dayNames = weekdayNames.map((name) => name.slice(0, 3).toUpperCase());
const fields: readonly Field[] = [
  { title: 'minute', min: 0, max: 59, names: [] },
  { title: 'hour', min: 0, max: 23, names: [] },
  { title: 'day of the month', min: 1, max: 31, names: [] },
  { title: 'month', min: 1, max: 12, names: monthNames },
  { title: 'day of the week', min: 0, max: 6, names: dayNames },
];

const descriptors: ReadonlyMap<string, string> = new Map([
  ['@yearly', '0 0 1 1 *'],
  ['@annually', '0 0 1 1 *'],
  ['@monthly', '0 0 1 * *'],
  ['@weekly', '0 0 * * 0'],
  ['@daily', '0 0 * * *'],
  ['@midnight', '0 0 * * *'],
  ['@hourly', '0 * * * *'],
]);

const unitsMs: Readonly<Record<string, number>> = { h: 3_600_000, m: 60_000, s: 1_000 };
const dayMs = 24 * 3_600_000;
/** Long enough for 29 February. Kubernetes searches this far ahead too. */
const daysAheadMax = 5 * 366;

/**
 * The first run after a time, or an error such as `must be a cron schedule …`. As in Kubernetes, a time
 * that the clocks skip has no run, and one that they repeat has two.
 */
export function nextRun(schedule: string, after: Date, timeZone = 'UTC'): Result<Date, string> {
  const [, interval] = /^@every ((?:\d{1,6}(?:\.\d+)?[hms])+)$/.exec(schedule) ?? [];
  if (interval !== undefined) return addInterval(interval, after);
  const texts = splitFields(schedule);
  if (texts.length !== fields.length) {
    return fail('must be a cron schedule with five fields, such as 0 3 * * *');
  }
  const lists: (readonly number[])[] = [];
  for (const [index, field] of fields.entries()) {
    const text = texts[index] ?? '';
    const values = parseValues(text, field);
    if (values === null)
      return fail(`must have ${describeRange(field)} as ${field.title}, not ${text}`);
    lists.push(values);
  }
  const [minutes = [], hours = [], days = [], months = [], weekdays = []] = lists;
  // If both kinds of days are restricted, a day only has to match one of them.
  const isEither = !isAny(texts[2]) && !isAny(texts[4]);
  const timesMs = hours.flatMap((hour) => minutes.map((minute) => (hour * 60 + minute) * 60_000));
  const localMs = after.getTime() + getOffsetMs(timeZone, after.getTime());
  const todayMs = localMs - (localMs % dayMs);
  for (let ahead = 0; ahead <= daysAheadMax; ahead += 1) {
    const date = new Date(todayMs + ahead * dayMs);
    const matches = [days.includes(date.getUTCDate()), weekdays.includes(date.getUTCDay())];
    const isDay = isEither ? matches.includes(true) : !matches.includes(false);
    if (!isDay || !months.includes(date.getUTCMonth() + 1)) continue;
    // The offset can change during the day, so try the one before it and the one after it.
    const run = [-dayMs, 2 * dayMs]
      .map((shiftMs) => getOffsetMs(timeZone, date.getTime() + shiftMs))
      .flatMap((offsetMs) => timesMs.map((ms) => ({ offsetMs, atMs: +date + ms - offsetMs })))
      .toSorted((left, right) => left.atMs - right.atMs)
      .find(({ atMs, offsetMs }) => atMs > +after && getOffsetMs(timeZone, atMs) === offsetMs);
    if (run !== undefined) return ok(new Date(run.atMs));
  }
  return fail('must have a day that exists, unlike 30 February');
}

/** Stricter than Intl, which also accepts names that Kubernetes rejects: utc, PST or +01:00. */
export function isTimeZone(name: string): boolean {
  if (!/^[A-Z]\w+(?:\/[A-Z][\w+-]+)+$/.test(name)) return name === 'UTC';
  try {
    const known = new Intl.DateTimeFormat('en', { timeZone: name }).resolvedOptions().timeZone;
    return known === name || known.toLowerCase() !== name.toLowerCase();
  } catch {
    return false;
  }
}

function getOffsetMs(timeZone: string, atMs: number): number {
  if (timeZone === 'UTC') return 0;
  const text = new Date(atMs).toLocaleString('en', { timeZone, timeZoneName: 'longOffset' });
  const [, sign = '', hours = '0', minutes = '0'] = /GMT([+-])(\d+):(\d+)/.exec(text) ?? [];
  return Number(sign + hours) * 3_600_000 + Number(sign + minutes) * 60_000;
}

/** Such as `daily at 03:00 UTC`. Unusual schedules are returned unchanged. */
export function describeSchedule(schedule: string): string {
  if (schedule.startsWith('@every ')) return schedule.slice(1);
  const texts = splitFields(schedule);
  const [minutes = [], hours = [], days = [], , weekdays = []] = fields.map(
    (field, index) => parseValues(texts[index] ?? '', field) ?? [],
  );
  if (texts.length !== fields.length || !isAny(texts[3])) return schedule;
  const [isAnyDay, isAnyWeekday] = [isAny(texts[2]), isAny(texts[4])];
  const isDaily = isAnyDay && isAnyWeekday;
  if (minutes.length === 1 && hours.length === 1) {
    const time = [...hours, ...minutes].map((value) => String(value).padStart(2, '0')).join(':');
    if (isDaily) return `daily at ${time} UTC`;
    if (isAnyDay && weekdays.length === 1) {
      return `every ${weekdayNames[weekdays[0] ?? 0]} at ${time} UTC`;
    }
    if (isAnyWeekday && days.length === 1) return `monthly on day ${days[0]} at ${time} UTC`;
  }
  if (!isDaily) return schedule;
  if (minutes.length === 1) return describeRepeat(hours, 24, 'hour') ?? schedule;
  return (isAny(texts[1]) ? describeRepeat(minutes, 60, 'minute') : null) ?? schedule;
}

/** Null unless the values divide the period into equal parts. */
function describeRepeat(values: readonly number[], period: number, unit: string): string | null {
  const [first] = values;
  const step = period / values.length;
  if (first === undefined || values.some((value, at) => value !== first + at * step)) return null;
  return step === 1 ? `every ${unit}` : `every ${step} ${unit}s`;
}

function splitFields(schedule: string): readonly string[] {
  return (descriptors.get(schedule) ?? schedule).split(/[ \t]+/).filter(Boolean);
}

function addInterval(interval: string, after: Date): Result<Date, string> {
  const parts = [...interval.matchAll(/([\d.]+)([hms])/g)];
  const intervalMs = parts.reduce(
    (sum, [, count, unit = '']) => sum + Number(count) * (unitsMs[unit] ?? 0),
    0,
  );
  if (intervalMs < 1_000) return fail('must have an interval of at least one second');
  return ok(new Date(after.getTime() + intervalMs));
}

/** Such as `*`, `1-5`, `MON,WED` or `10/15`. Sorted; null if it isn't valid. */
function parseValues(text: string, field: Field): readonly number[] | null {
  const { min, max } = field;
  const values = new Set<number>();
  for (const range of text.split(',')) {
    const parts = /^(?:[*?]|(\d+|[a-z]{3})(?:-(\d+|[a-z]{3}))?)(?:\/(\d+))?$/i.exec(range);
    if (parts === null) return null;
    const [, low, high, step] = parts;
    const first = low === undefined ? min : parseNumber(low, field);
    // `10` is a single value, but `*` and `10/15` continue to the end of the field.
    const isSingleValue = low !== undefined && step === undefined;
    const impliedLast = isSingleValue ? first : max;
    const last = high === undefined ? impliedLast : parseNumber(high, field);
    const isValid = first >= min && first <= last && last <= max && Number(step ?? 1) > 0;
    if (!isValid) return null;
    for (let value = first; value <= last; value += Number(step ?? 1)) values.add(value);
  }
  return [...values].toSorted((left, right) => left - right);
}

/** NaN if it isn't a name of this field. */
function parseNumber(text: string, { min, names }: Field): number {
  const index = names.indexOf(text.toUpperCase());
  return index === -1 ? Number(text) : min + index;
}

function isAny(text = ''): boolean {
  return text.split(',').some((range) => /^[*?](?:\/0*1)?$/.test(range));
}

function describeRange({ min, max, names }: Field): string {
  const numbers = `${min} to ${max}`;
  return names.length === 0 ? numbers : `${numbers} or ${names[0]} to ${names.at(-1)}`;
}
