/** Parses .env files. Unlike Node's parser, it rejects invalid lines, and keeps the `#` in `a#b`. */
import { fail, ok, type Result } from './result.ts';

/** Far above real files, and a refusal stays cheap. */
const entriesMax = 10_000;

// No two neighbouring parts of a pattern match the same character, so the time is linear.
const emptyLines = /(?:[ \t\n]+|#.*)*/y;
const assignment = /(?:export +)?([^=\s]+) *=([ \t]*)/y;
const quoted = /(?:"([^"\\]*(?:\\[^][^"\\]*)*)"|'([^']*)')(?:[ \t]+(?:#.*)?)?(?=\n|$)/y;
const bare = /(?!["'])[^\n]*/y;
/** An escaped `$` comes first, so that it doesn't start a reference. */
const reference = /\\\$|\$\$|\$\{?(\w+)/g;
const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };

type Entry = { readonly key: string; readonly value: string; readonly line: number };
/** It has the number of the line, but never its text, which may be a value. */
type Problem = { readonly line: number; readonly message: string };
/** `template` is the text in which Compose and shells would replace `${NAME}`. */
type Value = { readonly value: string; readonly template: string; readonly end: number };

/** @param earlierKeys those of the files before it, which it could refer to as well */
export function parseEnvFile(
  source: string,
  earlierKeys: readonly string[] = [],
): Result<readonly Entry[], Problem> {
  const text = source.replaceAll('\r\n', '\n');
  const entries: (Entry & Value)[] = [];
  for (let [at, line] = [0, 1]; ;) {
    const start = at + (matchAt(emptyLines, text, at)?.[0].length ?? 0);
    if (start === text.length) break;
    line += countLineBreaks(text.slice(at, start));
    if (entries.length === entriesMax)
      return fail({ line, message: `A file can have at most ${entriesMax} keys.` });
    const [head = '', key, space] = matchAt(assignment, text, start) ?? [];
    const found = key === undefined ? null : readValue(text, start + head.length, space !== '');
    if (key === undefined || found === null) return fail({ line, message: explain(text, start) });
    entries.push({ ...found, key, line });
    line += countLineBreaks(text.slice(start, found.end));
    at = found.end;
  }
  const problem = findReference(entries, earlierKeys);
  return problem
    ? fail(problem)
    : ok(entries.map(({ key, value, line }) => ({ key, value, line })));
}

function readValue(text: string, start: number, isAfterSpace: boolean): Value | null {
  const [all, double, single = ''] = matchAt(quoted, text, start) ?? [];
  if (all !== undefined) {
    const unescaped = double?.replaceAll(
      /\\([nrt"\\$])/g,
      (_, char: string) => escapes[char] ?? char,
    );
    return { value: unescaped ?? single, template: double ?? '', end: start + all.length };
  }
  const [rest] = matchAt(bare, text, start) ?? [];
  if (rest === undefined || rest.startsWith('\u00a0')) return null;
  const commentAt = rest.search(isAfterSpace ? /^#|[ \t]#/ : /[ \t]#/);
  const value = (commentAt < 0 ? rest : rest.slice(0, commentAt)).trimEnd();
  return { value, template: value, end: start + rest.length };
}

/** Passwords can contain `$`, so only a name that the files define counts. */
function findReference(entries: readonly (Entry & Value)[], earlierKeys: readonly string[]) {
  const keys = new Set([...earlierKeys, ...entries.map(({ key }) => key)]);
  for (const { key, template, line } of entries) {
    const name = template.matchAll(reference).find(([, each = '']) => keys.has(each))?.[1];
    if (name === undefined) continue;
    const message = `The value of ${key} refers to ${name}, which would not be replaced. Write the value out, or put it in single quotes to keep the text as it is.`;
    return { line, message };
  }
  return null;
}

function explain(text: string, start: number): string {
  const [line = ''] = matchAt(/[^\n]*/y, text, start) ?? [];
  if (line.startsWith('```')) return 'This line is a code fence of Markdown. Remove it.';
  if (line.includes('\u00a0'))
    return 'This line has a no-break space (U+00A0). Replace it with an ordinary space.';
  return 'Expected KEY=value. A value with several lines needs quotes, and only a comment can follow them.';
}

function matchAt(pattern: RegExp, text: string, index: number): RegExpExecArray | null {
  pattern.lastIndex = index;
  return pattern.exec(text);
}

function countLineBreaks(text: string): number {
  return text.matchAll(/\n/g).reduce((count) => count + 1, 0);
}
