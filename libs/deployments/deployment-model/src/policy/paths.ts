/** Finds values in a pod template, and remembers where they are. */
import { getMember, toFields } from '../pod/fields.ts';

/** Names of members, and indexes of lists. */
export type Path = readonly (string | number)[];
export type Found = { readonly path: Path; readonly value: unknown };

/** The values at a path such as `ports.*.hostPort`. `*` stands for all children, and `a|b` for two of them. */
export function find(start: Found, pattern: string): readonly Found[] {
  const step = ({ path, value }: Found, names: string) =>
    names.split('|').map((name) => ({ path: [...path, name], value: getMember(value, name) }));
  return pattern
    .split('.')
    .reduce<readonly Found[]>(
      (parents, names) =>
        parents
          .flatMap((each) => (names === '*' ? listChildren(each) : step(each, names)))
          .filter(isSet),
      [start],
    );
}

export function listChildren({ path, value }: Found): readonly Found[] {
  const entries = Array.isArray(value)
    ? [...value.entries()]
    : Object.entries(toFields(value)).sort(([left], [right]) => (left < right ? -1 : 1));
  return entries.map(([step, child]) => ({ path: [...path, step], value: child })).filter(isSet);
}

/** Kubernetes treats null and an empty string like a missing field. */
function isSet({ value }: Found): boolean {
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
