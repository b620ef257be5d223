import { describe, expect, it } from 'vitest';
import { entityTag, matchesNone, parseIfMatch } from './entity-tag.ts';

describe('If-Match', () => {
  it.each([
    [entityTag(7), [7]],
    [entityTag(7, '81234'), [7]],
    ['"6", "7"', [6, 7]],
    // Strong comparison: a weak tag never matches.
    ['W/"7"', []],
    ['"something else"', null],
    ['"abc"', []],
    ['7', null],
    ['"7', null],
    ['', null],
    ['"99999999999999999999"', []],
  ])('%s', (header, expected) => {
    expect(parseIfMatch(header)).toEqual(expected);
  });
});

describe('If-None-Match', () => {
  it.each([
    [undefined, false],
    ['*', true],
    ['"7"', true],
    ['W/"7"', true],
    ['"6", W/"7"', true],
    ['"8"', false],
    ['7', false],
  ])('%s', (header, expected) => {
    expect(matchesNone(header, entityTag(7))).toBe(expected);
  });
});
