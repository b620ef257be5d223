import { expect, test } from 'vitest';
import { omitUndefined, option } from './options.ts';

const rule = option.object({
  hosts: option.list(option.string),
  mode: option.optional(option.oneOf('fast', 'safe')),
  waitMs: option.optional(option.durationMs(1)),
});

test('an undefined option counts as left out', () => {
  expect(rule({ hosts: ['a'], mode: undefined, other: undefined }, 'options')).toEqual([]);
  expect({ mode: 'safe', ...omitUndefined({ mode: undefined }) }).toEqual({ mode: 'safe' });
});

test('all problems are reported, each with its option and what is allowed', () => {
  expect(rule({ hosts: ['a', 7], mode: 'FAST', waitMs: 2 ** 31, wait: 1 }, 'options')).toEqual([
    'options.hosts[1] must be a string that is not empty, but is 7.',
    "options.mode must be 'fast' or 'safe', but is 'FAST'.",
    'options.waitMs must be a number from 1 to 2,147,483,647, but is 2147483648.',
    'options.wait is unknown. The options are: hosts, mode, waitMs.',
  ]);
});

test.for([Number.NaN, Infinity, 1.5, 0, '1', 1n, null, undefined])('%s is no count', (value) => {
  expect(option.integer(1)(value, 'count')).toHaveLength(1);
});

test('an implementation may inherit its methods, but must not be a promise', () => {
  const collection = option.implementing({ has: option.function });
  expect(collection(new Set(), 'seen')).toEqual([]);
  expect(collection(Promise.resolve(new Set()), 'seen')).toEqual([
    'seen must be an object, but is a promise.',
  ]);
});
