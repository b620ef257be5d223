/** The building blocks of the API's schemas: strings, names and times, each with its limits. */
import { type TUnsafe, Type } from 'typebox';

const labelPattern = '^[a-z0-9](?:[a-z0-9-]*[a-z0-9])?$';
const subdomainPattern = '^[a-z0-9](?:[a-z0-9-]*[a-z0-9])?(?:\\.[a-z0-9](?:[a-z0-9-]*[a-z0-9])?)*$';
/** Visible ASCII, which is safe in headers and log lines. */
const visiblePattern = '^[\\x21-\\x7e]+$';

const idempotencyKeyLengthMax = 200;

/** Any string. The server has already rejected NUL and lone surrogates in the body. */
export function text(description: string, maxLength: number, minLength = 0) {
  return Type.String({ description, minLength, maxLength });
}

/** An RFC 1123 label. */
export function label(description: string) {
  return Type.String({
    description,
    minLength: 1,
    maxLength: 63,
    pattern: labelPattern,
    'x-form': "lowercase letters, digits and '-' between them, such as web-1",
  });
}

function toLabel(lengthMax: number, first = 'a-z0-9'): string {
  return `[${first}](?:[a-z0-9-]{0,${lengthMax - 2}}[a-z0-9])?`;
}

/** A label, or the long form `name.namespace`. The options apply to the part before the dot. */
export function qualifiedName(
  description: string,
  { lengthMax = 63, startsWithLetter = false } = {},
) {
  const name = startsWithLetter ? toLabel(lengthMax, 'a-z') : toLabel(lengthMax);
  const start = startsWithLetter ? 'beginning with a letter, such as orders-2' : 'such as web-1';
  return Type.String({
    description,
    minLength: 1,
    maxLength: lengthMax + 1 + 63,
    pattern: `^${name}(?:\\.${toLabel(63)})?$`,
    'x-form': `at most ${lengthMax} lowercase letters, digits and '-' between them, ${start}, optionally followed by '.' and the namespace`,
  });
}

/** An RFC 1123 subdomain: the form of most names in Kubernetes. */
export function subdomain(description: string) {
  return Type.String({
    description,
    minLength: 1,
    maxLength: 253,
    pattern: subdomainPattern,
    'x-form': "lowercase letters, digits, and '-' and '.' between them, such as web-1",
  });
}

export function idempotencyKey(description: string) {
  return Type.String({
    description,
    minLength: 1,
    maxLength: idempotencyKeyLengthMax,
    pattern: visiblePattern,
    'x-form': 'visible ASCII characters without spaces, such as create-web-1',
  });
}

/** @throws UnreadableAttribute if it is absent, or not an integer */
export function integer(description: string, minimum: number, maximum: number) {
  return Type.Integer({ description, minimum, maximum });
}

/** One of the given strings. */
export function oneOf<const Value extends string>(
  description: string,
  values: readonly Value[],
): TUnsafe<Value> {
  return Type.Unsafe<Value>({ type: 'string', enum: [...values], description });
}

/** One of several codes. The description lists each with its meaning. */
export function codeOf<Code extends string>(
  description: string,
  meanings: Readonly<Record<Code, string>>,
): TUnsafe<Code> {
  return Type.Unsafe<Code>({
    type: 'string',
    enum: Object.keys(meanings),
    description: describeCodes(description, meanings),
  });
}

/** Like `codeOf`, for a field that can have other values too. */
export function openCodeOf(description: string, meanings: Readonly<Record<string, string>>) {
  return Type.String({ description: describeCodes(description, meanings) });
}

function describeCodes(description: string, meanings: Readonly<Record<string, string>>): string {
  const list = Object.entries(meanings).map(([code, meaning]) => `- \`${code}\`: ${meaning}`);
  return [description, '', ...list].join('\n');
}

export function timestamp(description: string) {
  return Type.String({ description, format: 'date-time' });
}

export function nullableTimestamp(description: string): TUnsafe<string | null> {
  return Type.Unsafe<string | null>({
    type: ['string', 'null'],
    format: 'date-time',
    description,
  });
}

export function nullableText(description: string): TUnsafe<string | null> {
  return Type.Unsafe<string | null>({ type: ['string', 'null'], description });
}

export function nullableInteger(description: string): TUnsafe<number | null> {
  return Type.Unsafe<number | null>({ type: ['integer', 'null'], description });
}

/** Refers to a named schema of the document by its `$id`. */
export function reference<Value>(name: string): TUnsafe<Value> {
  return Type.Unsafe<Value>({ $ref: `${name}#` });
}

export const teamSchema = nullableText('The team that its namespace belongs to; null: none.');
