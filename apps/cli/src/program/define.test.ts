import { expect, it } from 'vitest';
import { parseDuration } from './define.ts';

it('reads a duration as kubectl and Helm write it', () => {
  expect(['5m0s', '1h30m', '1.5h', '2d'].map(parseDuration)).toEqual([
    300_000, 5_400_000, 5_400_000, 172_800_000,
  ]);
  for (const text of ['0s', '5', '5ms', '1.h', ''])
    expect(() => parseDuration(text)).toThrow('90s');
});
