import { expect, it } from 'vitest';
import { Subscribers } from './subscribers.ts';

/** All texts of the letters a and b, up to this length. */
function listTexts(length: number): readonly string[] {
  if (length === 0) return [''];
  return ['', ...listTexts(length - 1).flatMap((rest) => [`a${rest}`, `b${rest}`])];
}

it('finds each matching subscriber once, for every small set of prefixes and keys', () => {
  const prefixes = listTexts(2);
  const pairs = listTexts(3).flatMap((first) => ['ab', 'bba'].map((second) => [first, second]));
  for (let selection = 0; selection < 2 ** prefixes.length; selection += 1) {
    const kept = prefixes.filter((_, at) => (selection & (1 << at)) !== 0);
    const subscribers = new Subscribers<string>();
    const removals = prefixes.map((prefix) => subscribers.add(prefix, 'removed'));
    for (const prefix of kept) subscribers.add(prefix, prefix);
    for (const remove of [...removals, ...removals]) remove();

    const found = pairs.map((keys) => [...subscribers.matching(keys)].toSorted());
    const expected = pairs.map((keys) =>
      kept.filter((prefix) => keys.some((key) => key.startsWith(prefix))).toSorted(),
    );
    expect(found).toEqual(expected);
  }
});

it('ends a long search by returning everybody', () => {
  const keys = Array.from({ length: 3_000 }, (_, at) => `key-${at}`);
  const subscribers = new Subscribers<string>();
  for (const prefix of [...keys, 'other']) subscribers.add(prefix, prefix);
  expect(new Set(subscribers.matching(keys)).size).toBe(3_001);
});
