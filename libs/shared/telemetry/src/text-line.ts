/** Formats a log entry for a terminal: `leadership_acquired instance_id=kubedb-abc123`. */
import type { Plain } from './fields.ts';

type PlainObject = { readonly [key: string]: Plain };

/** These strings need no quotes. Everything else is written as JSON. */
const bareText = /^[^\s"'=\\{}[\]]+$/;

/** Keys that a terminal doesn't need. The level is only shown for warnings and errors. */
const hiddenKeys: ReadonlySet<string> = new Set(['level', 'time', 'app', 'msg']);

/**
 * Formats the fields of one JSON line. The result ends with a line break. The stack of an error
 * follows on separate, indented lines.
 */
export function formatTextLine(entry: Readonly<Record<string, Plain>>): string {
  const parts = [toText(entry['msg'])];
  const stacks: string[] = [];
  for (const [key, value] of Object.entries(entry)) {
    if (hiddenKeys.has(key)) continue;
    parts.push(`${key}=${formatValue(value)}`);
    if (isPlainError(value) && entry['level'] === 'error') stacks.push(toText(value['stack']));
  }
  if (entry['level'] === 'warn' || entry['level'] === 'error')
    parts.push(`level=${entry['level']}`);
  const frames = stacks.flatMap((stack) => stack.split('\n')).filter((frame) => frame !== '');
  return `${[parts.join(' '), ...frames.map((frame) => `    ${frame}`)].join('\n')}\n`;
}

function toText(value: Plain | undefined): string {
  return typeof value === 'string' ? value : JSON.stringify(value ?? null);
}

function formatValue(value: Plain): string {
  if (isPlainError(value)) return JSON.stringify(formatError(value));
  if (typeof value === 'string') return bareText.test(value) ? value : JSON.stringify(value);
  return JSON.stringify(value);
}

/** An error on one line: `Error: can't connect <- Error: ECONNREFUSED`. */
function formatError(error: PlainObject): string {
  const parts: string[] = [];
  let current: Plain | undefined = error;
  while (isPlainObject(current)) {
    parts.push(`${toText(current['name'])}: ${toText(current['message'])}`);
    current = current['cause'];
  }
  if (typeof current === 'string') parts.push(current);
  return parts.join(' <- ');
}

function isPlainError(value: Plain): value is PlainObject {
  return isPlainObject(value) && ['name', 'message', 'stack'].every((key) => key in value);
}

function isPlainObject(value: Plain | undefined): value is PlainObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
