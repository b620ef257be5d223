/** Problems that several checks can find. */
import type { SpecProblem } from '@windlass/base';

/** `labels` and `a.b/c` become `labels["a.b/c"]`. */
export function memberPath(parent: string, name: string): string {
  return /^[A-Za-z_][A-Za-z0-9_]*$/.test(name)
    ? `${parent}.${name}`
    : `${parent}[${JSON.stringify(name)}]`;
}

/** A problem for each key that occurs earlier in the list. Undefined keys are ignored. */
export function duplicateProblems(
  what: string,
  keys: readonly (string | undefined)[],
  getField: (index: number) => string,
): readonly SpecProblem[] {
  const seen = new Set<string>();
  return keys.flatMap((key, index) => {
    if (key === undefined) return [];
    const repeated = seen.has(key);
    seen.add(key);
    return repeated ? [{ field: getField(index), message: `repeats the ${what} ${key}` }] : [];
  });
}

/** A problem unless exactly one of the named members is set. */
export function exactlyOneProblem<Shape extends object>(
  value: Shape,
  members: readonly (keyof Shape & string)[],
  field: string,
): readonly SpecProblem[] {
  const set = members.filter((member) => value[member] !== undefined);
  if (set.length === 1) return [];
  const found = set.length === 0 ? 'none is' : `${set.join(' and ')} are`;
  return [{ field, message: `must set exactly one of ${members.join(', ')}; ${found} set` }];
}

/** Problems of a part of the spec, with their fields from the root: `image` becomes `initContainers[0].image`. */
export function within<Problem extends { readonly field: string }>(
  parent: string,
  problems: readonly Problem[],
): readonly Problem[] {
  return problems.map((problem) => ({ ...problem, field: `${parent}.${problem.field}` }));
}
