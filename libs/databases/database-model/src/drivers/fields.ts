/** Reads objects of unknown structure. Missing fields are undefined. */

/** `field(object, 'spec', 'storage')` */
export function field(value: unknown, ...path: readonly string[]): unknown {
  let current = value;
  for (const name of path) {
    if (typeof current !== 'object' || current === null) return undefined;
    current = Reflect.get(current, name);
  }
  return current;
}

/** The list item with this name. */
export function findByName(list: unknown, name: string): unknown {
  if (!Array.isArray(list)) return undefined;
  return list.find((item: unknown) => field(item, 'name') === name);
}

/** A string or number as a string; empty for any other value. */
export function asString(value: unknown): string {
  return typeof value === 'string' || typeof value === 'number' ? String(value) : '';
}
