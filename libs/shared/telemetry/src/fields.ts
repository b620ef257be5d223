/**
 * Makes log fields safe to write: limited in size, plain JSON, without secrets. Removes the values
 * of keys that look like secrets, and the user and password of all URLs.
 */

export type LogFields = Readonly<Record<string, unknown>>;

/** A plain value, as in JSON. */
export type Plain =
  string | number | boolean | null | readonly Plain[] | { readonly [key: string]: Plain };

/** Deeper values are left out, because log entries should stay readable. */
const depthMax = 6;
/** Longer lists are truncated, and show how many items were left out. */
const itemsMax = 50;
/** Objects with more keys are truncated. */
const keysMax = 100;
/** Longer strings are truncated, so that a single line can't fill a disk. */
const textLengthMax = 8_192;
/** Longer chains of causes are loops. */
const causesMax = 8;
/** Frames after these belong to the runtime. */
const stackLinesMax = 20;

/** Properties of errors from libraries that explain the error. */
const errorDetailKeys = [
  'code',
  'errno',
  'syscall',
  'status',
  'reason',
  'severity',
  'fields',
] as const;

export const redacted = '[redacted]';

const secretKey =
  /pass(?:word|wd|phrase)|secret|token|authorization|cookie|credential|api_?key|private_?key|database_?url/i;
/** These names only look secret. A fencing token is a public counter. */
const publicKey = /^fencing_?token$/i;

/** True if the value of this key must not be logged. */
export function isSecretKey(key: string): boolean {
  const name = key.replaceAll('-', '_');
  return secretKey.test(name) && !publicKey.test(name);
}

/** Removes user and password from URLs, and shortens long text. */
export function sanitizeText(text: string): string {
  const cut = text.length > textLengthMax ? `${text.slice(0, textLengthMax)}…` : text;
  // Checked first, because the replacement is slow, and most strings have no URL.
  if (!cut.includes('://')) return cut;
  return cut.replaceAll(/:\/\/[^\s/@]+@/g, '://***@');
}

/** A plain copy of the fields, with limits, and without secrets. */
export function toPlainFields(fields: LogFields): Record<string, Plain> {
  return toPlainObject(fields, 0);
}

function toPlainValue(value: unknown, depth: number): Plain {
  switch (typeof value) {
    case 'string':
      return sanitizeText(value);
    case 'boolean':
      return value;
    case 'number':
      return Number.isFinite(value) ? value : String(value);
    case 'bigint':
      return value.toString();
    case 'object':
      return value === null ? null : toPlainReference(value, depth);
    case 'undefined':
      return null;
    default:
      return `[${typeof value}]`;
  }
}

function toPlainReference(value: object, depth: number): Plain {
  if (depth >= depthMax) return '[deeper]';
  if (value instanceof Error) return toPlainError(value, depth, causesMax);
  if (value instanceof Date) {
    return Number.isNaN(value.getTime()) ? 'invalid date' : value.toISOString();
  }
  if (ArrayBuffer.isView(value)) return `[${value.byteLength} bytes]`;
  if (Array.isArray(value)) return toPlainList(value, depth);
  if (value instanceof Set) return toPlainList([...value], depth);
  if (value instanceof Map) return toPlainObject(Object.fromEntries(value), depth);
  if (value instanceof URL) return sanitizeText(value.href);
  return toPlainObject(value, depth);
}

function toPlainList(items: readonly unknown[], depth: number): Plain {
  const kept = items.slice(0, itemsMax).map((item) => toPlainValue(item, depth + 1));
  const left = items.length - kept.length;
  return left === 0 ? kept : [...kept, `[${left} more]`];
}

function toPlainObject(object: object, depth: number): Record<string, Plain> {
  const plain: Record<string, Plain> = {};
  let keys = 0;
  const entries: readonly (readonly [string, unknown])[] = Object.entries(object);
  for (const [key, value] of entries) {
    if (value === undefined) continue;
    keys += 1;
    if (keys > keysMax) break;
    plain[key] = value !== null && isSecretKey(key) ? redacted : toPlainValue(value, depth + 1);
  }
  return plain;
}

/** Errors are logged in full, with their causes. */
function toPlainError(error: Error, depth: number, causesLeft: number): Record<string, Plain> {
  const plain: Record<string, Plain> = {
    name: error.name,
    message: sanitizeText(error.message),
    stack: formatStack(error),
  };
  for (const key of errorDetailKeys) {
    const value: unknown = Reflect.get(error, key);
    if (value !== undefined && value !== null) plain[key] = toPlainValue(value, depth + 1);
  }
  if (error instanceof AggregateError) plain['errors'] = toPlainValue(error.errors, depth + 1);
  if (error.cause === undefined || error.cause === null) return plain;
  if (causesLeft === 0) return { ...plain, cause: '[deeper]' };
  plain['cause'] =
    error.cause instanceof Error
      ? toPlainError(error.cause, depth, causesLeft - 1)
      : toPlainValue(error.cause, depth + 1);
  return plain;
}

function formatStack(error: Error): string {
  const frames = (error.stack ?? '').split('\n').filter((line) => /^\s+at /.test(line));
  const kept = frames.slice(0, stackLinesMax).map((line) => line.trim());
  return sanitizeText(kept.join('\n'));
}
