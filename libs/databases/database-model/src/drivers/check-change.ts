/** Which changes of a spec are allowed. */
import type { SpecProblem } from '@windlass/base';
import { isLarger, type SpecChange } from '../spec/operations.ts';
import type { DatabaseSpec } from '../spec/types.ts';
import type { Driver } from './driver.ts';

/** The problems of a change of the spec; empty if it is valid. */
export function checkChange(
  driver: Driver,
  spec: DatabaseSpec,
  change: SpecChange,
): readonly SpecProblem[] {
  const problems: SpecProblem[] = [];
  if (change.replicas !== undefined) {
    const message = driver.replicasProblem(change.replicas, spec.replicas);
    if (message !== null) problems.push({ field: 'replicas', message });
  }
  if (change.storage !== undefined && isLarger(spec.storage, change.storage)) {
    const message = `must be at least ${spec.storage}: volumes can't shrink`;
    problems.push({ field: 'storage', message, limit: spec.storage });
  }
  for (const [name, value] of Object.entries(change.config ?? {})) {
    // `reconfigure` repeats all parameters.
    if (spec.config[name] === value || !driver.ownParameters.includes(normalizeParameterName(name)))
      continue;
    problems.push({
      field: `config.${name}`,
      message: 'must be left out: only the operator sets it',
    });
  }
  return problems;
}

/** The engines accept `PORT` for `port`. MySQL also accepts `bind-address` and `loose_bind_address`. */
function normalizeParameterName(parameter: string): string {
  return parameter
    .toLowerCase()
    .replaceAll('-', '_')
    .replace(/^loose_/, '');
}
