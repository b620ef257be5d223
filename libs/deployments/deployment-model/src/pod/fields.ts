/** Reads and builds JSON objects whose fields the code doesn't need to know. */
import { isObject } from '@windlass/base';

export type Fields = Readonly<Record<string, unknown>>;

export function toFields(value: unknown): Fields {
  return isObject(value) ? value : {};
}

export function toItems(list: unknown): readonly Fields[] {
  return Array.isArray(list) ? list.filter(isObject) : [];
}

/** The first item for each value of the member `key`, in the order of the list. */
export function indexItems<Item extends Fields>(
  items: readonly Item[],
  key: string,
): ReadonlyMap<unknown, Item> {
  const index = new Map<unknown, Item>();
  for (const item of items) if (!index.has(item[key])) index.set(item[key], item);
  return index;
}

/** Ignores inherited members, because a label can be named `constructor`. */
export function getMember(value: unknown, name: string): unknown {
  return isObject(value) && Object.hasOwn(value, name) ? value[name] : undefined;
}

/** Splits an object into the fields with these names, and the rest. */
export function split(value: unknown, names: ReadonlySet<string>): readonly [Fields, Fields] {
  const fields = toFields(value);
  const parts: [Record<string, unknown>, Record<string, unknown>] = [{}, {}];
  // Each request passes through here many times, and `Object.fromEntries` is slow.
  for (const name in fields) parts[names.has(name) ? 0 : 1][name] = fields[name];
  return parts;
}

/** Without undefined members and empty lists. */
export function compact(fields: Fields): Fields {
  const kept: Record<string, unknown> = {};
  for (const name in fields) {
    const value = fields[name];
    if (Array.isArray(value) ? value.length > 0 : value !== undefined) kept[name] = value;
  }
  return kept;
}

export function unlessEmpty(fields: Fields): Fields | undefined {
  return Object.keys(fields).length === 0 ? undefined : fields;
}
