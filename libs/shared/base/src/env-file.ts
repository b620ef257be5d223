/** Parses .env files. Unlike Node's parser, it rejects invalid lines, and keeps the `#` in `a#b`. */
import { fail, ok, type Result } from './result.ts';

const value = /"(?<double>(?:\\[^]|[^"\\])*)"|'(?<single>[^']*)'|(?<bare>[^"'\s].*?)/.source;
const assignment = `(?:export +)?(?<key>[^=\\s]+) *=(?:[ \\t]*(?:${value}))??(?:[ \\t]+#.*)?`;
const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };

type Entry = { readonly key: string; readonly value: string; readonly line: number };

/** The error has the number of the line, but never its text, which may be a value. */
export function parseEnvFile(
  source: string,
): Result<readonly Entry[], { readonly line: number; readonly message: string }> {
  const text = source.replaceAll('\r\n', '\n');
  const pattern = new RegExp(`[ \\t]*(?:#.*|${assignment})?[ \\t]*(?:\\n|$)`, 'y');
  const entries = [];
  for (let line = 1; pattern.lastIndex < text.length;) {
    const match = pattern.exec(text);
    if (match === null) {
      const message =
        'Expected KEY=value. A value with several lines needs quotes, and only a comment can follow them.';
      return fail({ line, message });
    }
    const { key, double, single, bare = '' } = match.groups ?? {};
    const unescaped = double?.replaceAll(
      /\\([nrt"\\$])/g,
      (_, char: string) => escapes[char] ?? char,
    );
    if (key !== undefined) entries.push({ key, value: unescaped ?? single ?? bare, line });
    line += match[0].split('\n').length - 1;
  }
  return ok(entries);
}
