import { parseNameList } from '@windlass/base';
import { expect, test } from 'vitest';
import { escapeInvisible, parseUserId } from './user-ids.ts';

test.each([
  "sean.o'brien@example.com",
  'jürgen@example.com',
  'ju\u0308rgen@example.com',
  '用户@例子.广告',
  '𠮷田@example.jp',
  'अजय@डाटा.भारत',
  "!#$%&'*+-/=?^_`{|}~@example.com",
  'github:repo:acme/shop:ref:refs/heads/main',
  'ü'.repeat(127),
])('keeps %s as it is, also in a list and in a log', (userId) => {
  expect(parseUserId(userId)).toEqual({ ok: true, value: userId });
  expect(parseNameList(`ada, ${userId}`).names).toEqual(['ada', userId]);
  expect(escapeInvisible(userId)).toBe(userId);
});

test.each([
  '',
  '@shop',
  'a b',
  'a,b',
  '"a"@example.com',
  '<a>',
  'a\\b',
  'ü'.repeat(128),
  'windlass',
])('rejects %j', (userId) => {
  expect(parseUserId(userId).ok).toBe(false);
});

test.each([
  ['a line break', 0xa],
  ['a control', 0x9b],
  ['a no-break space', 0xa0],
  ['a soft hyphen', 0xad],
  ['a zero-width joiner', 0x200d],
  ['a line separator', 0x2028],
  ['a right-to-left override', 0x202e],
  ['a Hangul filler', 0x3164],
  ['a lone surrogate', 0xd800],
  ['a variation selector', 0xfe0f],
  ['a byte order mark', 0xfeff],
  ['the replacement character', 0xfffd],
  ['a tag', 0xe0041],
])('rejects %s, and shows it in a log', (_, code) => {
  const userId = `ada${String.fromCodePoint(code)}`;
  expect(parseUserId(userId).ok).toBe(false);
  expect(escapeInvisible(userId)).toBe(`ada\\u{${code.toString(16)}}`);
});
