import { describe, expect, it } from 'vitest';
import { replaceTable } from './settings.ts';

const opening = '<!-- generated -->';
const closing = '<!-- /generated -->';

describe('replaceTable', () => {
  it('replaces the table between the marks, and keeps the rest', () => {
    const text = `before\n${opening}\nold\n${closing}\nafter\n`;
    const placed = replaceTable(text, '| new |\n');
    expect(placed).toBe(`before\n${opening}\n\n| new |\n\n${closing}\nafter\n`);
    expect(replaceTable(placed ?? '', '| new |\n')).toBe(placed);
  });

  it.each([
    '',
    opening,
    closing,
    `${closing}${opening}`,
    `${opening}${closing}${opening}${closing}`,
  ])('rejects %j', (text) => {
    expect(replaceTable(text, 'x')).toBeNull();
  });
});
