import { describe, expect, it } from 'vitest';
import { toSanitizedJson, toStrictJson, truncateMessage } from './text.ts';

const storable = [
  'plain',
  'C:\\u0000',
  '\\\\u0000',
  '\\ud800',
  '😀',
  'tab\tand "quotes"',
  '\u0001',
];
const unstorable = ['\0', 'a\0b', '\\\0', '\ud800', '\udfff x', '\ud83d\ud83d\ude00'];

describe('toStrictJson', () => {
  it.each(storable)('writes %j', (text) => {
    expect(toStrictJson({ text })).toBe(JSON.stringify({ text }));
  });

  it.each(unstorable)('rejects %j', (text) => {
    expect(() => toStrictJson({ deep: [{ text }] })).toThrow(/NUL/);
    expect(() => toStrictJson({ [text]: 1 })).toThrow(/NUL/);
  });
});

describe('toSanitizedJson', () => {
  it.each(storable)('writes %j', (text) => {
    expect(toSanitizedJson({ text })).toBe(JSON.stringify({ text }));
  });

  it.each(unstorable)('replaces the invalid characters in %j', (text) => {
    const { text: stored }: { readonly text: string } = JSON.parse(toSanitizedJson({ text }));
    expect(stored).toContain('\uFFFD');
    expect(toStrictJson(stored)).toBe(JSON.stringify(stored));
  });
});

describe('truncateMessage', () => {
  it('keeps short messages and truncates long ones', () => {
    expect(truncateMessage('short')).toBe('short');
    expect(truncateMessage('x'.repeat(4_096))).toHaveLength(4_096);
    expect(truncateMessage('x'.repeat(4_097))).toBe(`${'x'.repeat(4_095)}…`);
  });
});
