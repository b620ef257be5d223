/**
 * Checks the options of the public libraries at run time, because many callers write JavaScript.
 * A rule returns its problems as sentences, so that each library can throw its own type of error.
 */
import { isObject } from './is-object.ts';
import { formatNumber } from './text.ts';

/** The longest delay of `setTimeout`, about 24 days. Node.js replaces a longer one with 1 ms. */
export const timerMsMax = 2 ** 31 - 1;

/** Longer strings are cut in messages. */
const quotedLengthMax = 60;

/** Returns one sentence per problem. `name` is the path of the value: `settings.drainMs`. */
export type OptionRule = (value: unknown, name: string) => string[];

/** A rule for each property, so that the compiler reports a new option that has none. */
export type OptionRules<Options> = { readonly [Name in keyof Options]-?: OptionRule };

/** The rules. Each rejects `undefined`, unless it is wrapped in `optional`. */
export const option = {
  that,
  optional,
  object,
  implementing,
  list,
  oneOf,
  integer,
  number,
  /** Milliseconds that a timer can wait. */
  durationMs: (min = 0, max = timerMsMax): OptionRule => number(min, max),
  string: that('a string that is not empty', (value) => typeof value === 'string' && value !== ''),
  boolean: that('true or false', (value) => typeof value === 'boolean'),
  function: that('a function', (value) => typeof value === 'function'),
  signal: that('an AbortSignal', (value) => value instanceof AbortSignal),
  /** Like `that`, but the message doesn't show the value. */
  secret: (allowed: string, accepts: (value: unknown) => boolean): OptionRule => {
    return (value, name) => (accepts(value) ? [] : [`${name} must be ${allowed}.`]);
  },
} as const;

/** A shallow copy without the undefined properties. Spread it over the defaults. */
export function omitUndefined<Options extends object>(
  options: Options | undefined,
): { [Name in keyof Options]?: Exclude<Options[Name], undefined> } {
  const entries = Object.entries(options ?? {}).filter(([, value]) => value !== undefined);
  const defined: object = Object.fromEntries(entries);
  return defined;
}

/** `allowed` completes the sentence "NAME must be". */
function that(allowed: string, accepts: (value: unknown) => boolean): OptionRule {
  return (value, name) => (accepts(value) ? [] : [describeMismatch(name, allowed, value)]);
}

function optional(rule: OptionRule): OptionRule {
  return (value, name) => (value === undefined ? [] : rule(value, name));
}

/** An object of options. Unknown properties are rejected, because they are usually misspelled. */
function object<Options>(rules: OptionRules<Options>): OptionRule {
  const known = Object.keys(rules);
  return (value, name) => {
    const problems = implementing(rules)(value, name);
    if (!isObject(value)) return problems;
    const unknown = Object.keys(omitUndefined(value)).filter((key) => !known.includes(key));
    const advice = `The options are: ${known.join(', ')}.`;
    return [...problems, ...unknown.map((key) => `${name}.${key} is unknown. ${advice}`)];
  };
}

/** An object that may have further properties, such as an instance of the caller's class. */
function implementing<Members>(rules: OptionRules<Members>): OptionRule {
  return (value, name) => {
    const isUsable = isObject(value) && !(value instanceof Promise);
    if (!isUsable) return [describeMismatch(name, 'an object', value)];
    return Object.entries<OptionRule>(rules).flatMap(([key, rule]) =>
      rule(value[key], `${name}.${key}`),
    );
  };
}

/** An array with at least one item. */
function list(rule: OptionRule): OptionRule {
  return (value, name) => {
    const hasItems = Array.isArray(value) && value.length > 0;
    if (!hasItems) return [describeMismatch(name, 'an array that is not empty', value)];
    return value.flatMap((item, index) => rule(item, `${name}[${index}]`));
  };
}

function oneOf(...choices: readonly string[]): OptionRule {
  const allowed = choices.map(describeValue).join(' or ');
  return that(allowed, (value) => choices.some((choice) => choice === value));
}

/** Both limits are inclusive. */
function integer(min: number, max = Infinity): OptionRule {
  const accepts = (value: unknown) => Number.isSafeInteger(value) && isInRange(value, min, max);
  return that(`an integer ${describeRange(min, max)}`, accepts);
}

/** Both limits are inclusive. Without `max`, `Infinity` is allowed. */
function number(min: number, max = Infinity): OptionRule {
  return that(`a number ${describeRange(min, max)}`, (value) => isInRange(value, min, max));
}

function isInRange(value: unknown, min: number, max: number): boolean {
  return typeof value === 'number' && value >= min && value <= max;
}

function describeRange(min: number, max: number): string {
  if (max === Infinity) return `of at least ${formatNumber(min)}`;
  return `from ${formatNumber(min)} to ${formatNumber(max)}`;
}

function describeMismatch(name: string, allowed: string, value: unknown): string {
  return `${name} must be ${allowed}, but is ${describeValue(value)}.`;
}

/** Never shows the content of an object, which may hold credentials. */
function describeValue(value: unknown): string {
  if (value === undefined) return 'missing';
  if (typeof value === 'string') {
    return value.length > quotedLengthMax ? `'${value.slice(0, quotedLengthMax)}…'` : `'${value}'`;
  }
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  if (value === null) return 'null';
  if (Array.isArray(value)) return value.length === 0 ? 'an empty array' : 'an array';
  if (value instanceof Promise) return 'a promise';
  if (value instanceof Date) return 'a Date';
  return typeof value === 'object' ? 'an object' : `a ${typeof value}`;
}
