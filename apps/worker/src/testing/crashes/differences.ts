/** Compares two final states, and names only the values that differ. */
import { isDeepStrictEqual } from 'node:util';
import { isObject } from '@windlass/base';

export function listDifferences(expected: unknown, found: unknown, path = 'state'): string[] {
  if (isDeepStrictEqual(expected, found)) return [];
  if (!isObject(expected) || !isObject(found))
    return [`${path} is ${JSON.stringify(found)}, but should be ${JSON.stringify(expected)}.`];
  const names = new Set([...Object.keys(expected), ...Object.keys(found)]);
  return [...names].flatMap((name) =>
    listDifferences(expected[name], found[name], `${path}.${name}`),
  );
}
