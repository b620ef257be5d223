/** Finds values in a pod template, and returns them with their paths. */
import { getMember, toFields } from '../pod/fields.ts';

/** Object keys and list indexes. */
export type Path = readonly (string | number)[];
export type Found = { readonly path: Path; readonly value: unknown };

/** An unbounded cache is safe here, because all patterns are constants. */
const parsedPatterns = new Map<string, readonly (readonly string[])[]>();

/**
 * The values at a path such as `ports.*.hostPort`. `*` stands for all children, and `a|b` for two of them.
 * Each request makes about 50 searches, and most find nothing. So these loops allocate only for a match.
 */
export function find(start: Found, pattern: string): readonly Found[] {
  let steps = parsedPatterns.get(pattern);
  if (steps === undefined) {
    steps = pattern.split('.').map((step) => step.split('|'));
    parsedPatterns.set(pattern, steps);
  }
  const matches: Found[] = [];
  collect(start, steps, 0, matches);
  return matches;
}

function collect(
  found: Found,
  steps: readonly (readonly string[])[],
  depth: number,
  matches: Found[],
): void {
  const names = steps[depth];
  if (names === undefined) matches.push(found);
  else if (names[0] === '*') {
    for (const child of listChildren(found)) collect(child, steps, depth + 1, matches);
  } else {
    for (const name of names) {
      const value = getMember(found.value, name);
      if (isSet(value)) collect({ path: [...found.path, name], value }, steps, depth + 1, matches);
    }
  }
}

export function listChildren({ path, value }: Found): readonly Found[] {
  const fields = toFields(value);
  const children = Array.isArray(value)
    ? value.map((item: unknown, index) => ({ path: [...path, index], value: item }))
    : Object.keys(fields)
        .sort()
        .map((name) => ({ path: [...path, name], value: fields[name] }));
  return children.filter((child) => isSet(child.value));
}

/** Kubernetes treats null and an empty string like a missing field. */
function isSet(value: unknown): boolean {
  return value !== undefined && value !== null && value !== '';
}

export function getName({ path }: Pick<Found, 'path'>): string {
  return String(path.at(-1));
}

/** Such as `ports[0].hostPort` or `annotations["example.com/name"]`. */
export function formatPath(path: Path): string {
  const format = (step: Path[number]) =>
    typeof step === 'string' && /^\w+$/.test(step) ? `.${step}` : `[${JSON.stringify(step)}]`;
  return path.map(format).join('').slice(1);
}
