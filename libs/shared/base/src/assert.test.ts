import { describe, expect, it } from 'vitest';
import { AssertionError, assert, required, unreachable } from './assert.ts';

describe('assert', () => {
  it('accepts truthy values', () => {
    expect(() => assert('text', 'never seen')).not.toThrow();
  });

  it.each([false, 0, '', null, undefined, Number.NaN])('throws an error for %s', (condition) => {
    expect(() => assert(condition, 'it must hold')).toThrow(new AssertionError('it must hold'));
  });
});

describe('required', () => {
  it.each([0, '', false])('returns the value, even if it is %j', (value) => {
    expect(required(value, 'value')).toBe(value);
  });

  it.each([null, undefined])('throws an error with the name for %s', (value) => {
    expect(() => required(value, 'the lease')).toThrow('the lease is missing');
  });
});

function formatKind(kind: 'old' | 'older'): string {
  switch (kind) {
    case 'old':
      return 'Old';
    case 'older':
      return 'Older';
    default:
      return unreachable(kind);
  }
}

describe('unreachable', () => {
  it('throws an error with the unexpected value', () => {
    expect(formatKind('old')).toBe('Old');
    const surprise = JSON.parse('"new"');
    expect(() => formatKind(surprise)).toThrow('unreachable: "new"');
  });
});
