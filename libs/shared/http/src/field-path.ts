/** Readable paths of fields: `spec.ports[0].name`, `labels["app.kubernetes.io/name"]`. */

/** Longer names are truncated, because no real field is that long. */
const nameLengthMax = 128;

/** The path of a field or item. The parent's path may be empty. */
export function childPath(parent: string, key: string | number): string {
  if (typeof key === 'number') return `${parent}[${key}]`;
  const name = key.length > nameLengthMax ? `${key.slice(0, nameLengthMax)}…` : key;
  const plain = /^[A-Za-z_$][\w$-]*$/.test(name);
  if (!plain) return `${parent}[${JSON.stringify(name.toWellFormed())}]`;
  return parent === '' ? name : `${parent}.${name}`;
}

/** Converts a JSON pointer (RFC 6901) such as `/spec/ports/0` into a path below `root`. */
export function pointerToPath(pointer: string, root: string): string {
  let path = root;
  for (const key of splitPointer(pointer)) {
    path = childPath(path, /^\d+$/.test(key) ? Number(key) : key);
  }
  return path;
}

export function splitPointer(pointer: string): readonly string[] {
  const tokens = pointer.split('/').slice(1);
  return tokens.map((token) => token.replaceAll('~1', '/').replaceAll('~0', '~'));
}
