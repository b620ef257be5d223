/** With `locks: true`, a spec can't use the names and the directory that this adds to its pod. */
import type { SpecProblem } from '@windlass/base';
import { isLocksVariable, locksDirectory, locksName } from '../../pod/locks.ts';
import type { DeploymentSpec } from '../types.ts';
import { isWithin, listMounts } from './files.ts';

export function lockProblems(spec: DeploymentSpec): readonly SpecProblem[] {
  if (spec.locks !== true) return [];
  return [...nameProblems(spec), ...pathProblems(spec)];
}

function nameProblems({ env = [], volumes = [] }: DeploymentSpec): readonly SpecProblem[] {
  return [
    ...env.flatMap(({ name }, index) =>
      isLocksVariable({ name }) ? toNameProblem(`env[${index}]`, name) : [],
    ),
    ...volumes.flatMap(({ name }, index) =>
      name === locksName ? toNameProblem(`volumes[${index}]`, name) : [],
    ),
  ];
}

function toNameProblem(item: string, name: string): SpecProblem {
  return { field: `${item}.name`, message: `must not be ${name}, because \`locks: true\` adds it` };
}

/** A mount point can't be created in a file, or in a read-only volume. */
function pathProblems(spec: DeploymentSpec): readonly SpecProblem[] {
  const files = (spec.files ?? [])
    .filter(({ path }) => isWithin(path, locksDirectory) || isWithin(locksDirectory, path))
    .map(({ path }) => `the file ${path}`);
  const mounts = listMounts(spec)
    .filter(
      ({ directory, isReadOnly }) =>
        isWithin(directory, locksDirectory) || (isReadOnly && isWithin(locksDirectory, directory)),
    )
    .map(({ name, mountPath }) => `the volume ${name} at ${mountPath}`);
  return [...files, ...mounts].map((other) => ({
    field: 'locks',
    message: `needs the directory ${locksDirectory}, which collides with ${other}`,
  }));
}
