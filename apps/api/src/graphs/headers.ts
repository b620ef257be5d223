/** Parses PROMETHEUS_HEADERS. It can hold secrets, so a problem only names a line's number. */
import { fail, ok, type Result } from '@windlass/base';
import type { SettingProblem } from '@windlass/config';

/** A name as in RFC 9110, and a value of printable ASCII characters. */
const headerLine = /^([\w!#$%&'*+.^`|~-]+):[ \t]*([!-~][ -~]*)$/;

/** With these, a request would hang, or its response couldn't be read. */
const transportNames: ReadonlySet<string> = new Set([
  'accept-encoding',
  'connection',
  'content-length',
  'expect',
  'transfer-encoding',
  'upgrade',
]);

/** Returns the values by their names in lower case. Empty lines are ignored. */
export function parseHeaders(text: string | null): Result<Record<string, string>, string> {
  const headers = new Map<string, string>();
  for (const [index, line] of (text ?? '').split('\n').entries()) {
    if (line.trim() === '') continue;
    const place = `line ${index + 1}`;
    const [, givenName, value] = headerLine.exec(line.trim()) ?? [];
    if (givenName === undefined || value === undefined) {
      return fail(`must have a header such as "X-Scope-OrgID: shop" in ${place}, in ASCII`);
    }
    const name = givenName.toLowerCase();
    if (name === 'authorization') {
      return fail(`must not set Authorization (${place}). Use PROMETHEUS_AUTHORIZATION`);
    }
    if (transportNames.has(name)) {
      return fail(`must not set a header that controls the transfer (${place})`);
    }
    if (headers.has(name)) return fail(`must not repeat a header (${place})`);
    headers.set(name, value);
  }
  return ok(Object.fromEntries(headers));
}

export function prometheusHeaderProblems(given: {
  readonly prometheusHeaders: string | null;
}): readonly SettingProblem[] {
  const parsed = parseHeaders(given.prometheusHeaders);
  return parsed.ok ? [] : [{ env: 'PROMETHEUS_HEADERS', message: parsed.error }];
}
