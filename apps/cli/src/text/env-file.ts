/** Parses .env files. Unlike Node's parser, it rejects invalid lines, and keeps the `#` in `a#b`. */
import { Failure } from '../failure.ts';

const value = /"(?<double>(?:\\[^]|[^"\\])*)"|'(?<single>[^']*)'|(?<bare>[^"'\s].*?)/.source;
const assignment = `(?:export +)?(?<key>[^=\\s]+) *=(?:[ \\t]*(?:${value}))??(?:[ \\t]+#.*)?`;
const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };

/** @throws Failure with the number of the line. Never with its text, which may be a value. */
export function parseEnvFile(source: string, file: string) {
  const text = source.replaceAll('\r\n', '\n');
  const pattern = new RegExp(`[ \\t]*(?:#.*|${assignment})?[ \\t]*(?:\\n|$)`, 'y');
  const entries = [];
  for (let line = 1; pattern.lastIndex < text.length; ) {
    const place = `${file}:${line}`;
    const match = pattern.exec(text);
    if (match === null) {
      throw new Failure(
        'usage',
        'Expected KEY=value. A value with several lines needs quotes, and only a comment can follow them.',
      ).at(place);
    }
    const { key, double, single, bare = '' } = match.groups ?? {};
    const unescaped = double?.replaceAll(
      /\\([nrt"\\$])/g,
      (_, char: string) => escapes[char] ?? char,
    );
    if (key !== undefined) entries.push({ key, value: unescaped ?? single ?? bare, place });
    line += match[0].split('\n').length - 1;
  }
  return entries;
}
