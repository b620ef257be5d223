import { describe, expect, it } from 'vitest';
import { isUuid, newUuid, newUuidAfter } from './ids.ts';

describe('newUuid', () => {
  it('creates different UUIDs in ascending order', () => {
    const ids = Array.from({ length: 1_000 }, newUuid);
    expect(new Set(ids).size).toBe(1_000);
    expect(ids.every(isUuid)).toBe(true);
    expect(ids.toSorted()).toEqual(ids);
  });

  it('can follow a UUID from a clock that is ahead', () => {
    const ahead = 'f0000000-0000-7fff-bfff-ffffffffffff';
    expect(newUuidAfter(ahead)).toMatch(/^f0000000-0001-7/);
  });
});

describe('isUuid', () => {
  it.each(['017F22E2-79B0-7CC3-98C4-DC0C0C07398F', '00000000-0000-0000-0000-000000000000'])(
    'accepts %s',
    (text) => expect(isUuid(text)).toBe(true),
  );

  it.each([
    '',
    'web',
    '017f22e279b07cc398c4dc0c0c07398f',
    '017f22e2-79b0-7cc3-98c4-dc0c0c07398g',
    ' 017f22e2-79b0-7cc3-98c4-dc0c0c07398f',
    '017f22e2-79b0-7cc3-98c4-dc0c0c07398f\n',
  ])('rejects %j', (text) => expect(isUuid(text)).toBe(false));
});
