const timestampPattern = /^(\d{4}-\d\d-\d\d)T\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d)$/;

/**
 * Parses an ISO 8601 time since 1970 that has a time zone. Returns null for any other text. `Date`
 * alone would read a time without a zone as local time, and February 30 as a day in March.
 */
export function parseTimestamp(text: string): Date | null {
  const day = timestampPattern.exec(text)?.[1];
  const ms = Date.parse(text);
  if (day === undefined || Number.isNaN(ms) || ms < 0) return null;
  const isInCalendar = new Date(day).toISOString().startsWith(day);
  return isInCalendar ? new Date(ms) : null;
}
