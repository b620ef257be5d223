import { expect, it } from 'vitest';
import { keepOnlyColours } from './terminal.ts';

it.each([
  ['ä\t👩‍💻\n\n', 'ä\t👩‍💻\n\n'],
  ['^[01;38;5;8ma^[0m\n', '^[01;38;5;8ma^[0m\n'],
  ['^[31ma\nb', '^[31ma^[0m\nb'],
  ['^[8ma^[1;8mb^[>4;2m', 'ab'],
  ['a^]8;;https://example.com^\\b^]0;title\u0007', 'ab'],
  ['^Pdata^\\^c^(0^[6n^[?1049h', ''],
  ['\u009d52;c;aGk=\u009c\u009b2J\u202e\u2066\b\u000e\u007f', ''],
  ['error\rfine\r\n', 'error fine\n'],
  // Removing one sequence must not complete another one.
  ['^^[2J[2J', '[2J'],
])('keeps only the colours of %j', (text, kept) => {
  const withEscapes = (each: string) => each.replaceAll('^', '\u001b');
  expect(keepOnlyColours(withEscapes(text))).toBe(withEscapes(kept));
});

it('neutralizes a sequence wherever it is split', () => {
  const text = '\u001b]52;c;aGk=\u001b\\\u001b[2J';
  for (let at = 0; at < text.length; at++) {
    const parts = [text.slice(0, at), text.slice(at)];
    expect(parts.map(keepOnlyColours).join('')).toMatch(/^[ -~]*$/);
  }
});
