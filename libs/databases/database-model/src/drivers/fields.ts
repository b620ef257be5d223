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

/** Like `field`, but for a list. Empty for any other value. */
export function listField(value: unknown, ...path: readonly string[]): readonly unknown[] {
  const list = field(value, ...path);
  return Array.isArray(list) ? list : [];
}

/** The container with this name, in the spec of a pod. */
export function findContainer(podSpec: unknown, name: string): unknown {
  return listField(podSpec, 'containers').find((each) => field(each, 'name') === name);
}

/** The message of the newest condition, which is the last one in the list. */
export function getLastMessage(status: unknown): string {
  return asString(field(listField(status, 'conditions').at(-1), 'message'));
}

/** A string or number as a string; empty for any other value. */
export function asString(value: unknown): string {
  return typeof value === 'string' || typeof value === 'number' ? String(value) : '';
}

/** Null if the text isn't JSON, such as a log line that was cut off. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}
