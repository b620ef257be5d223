/** Init containers. They have the same rules as the main container. */
import type { SpecProblem } from '@windlass/base';
import type { ContainerFields } from '../../pod/index.ts';
import { duplicateProblems, within } from '../spec-problem.ts';
import type { DeploymentSpec } from '../types.ts';
import { environmentProblems } from './environment.ts';
import { resourceProblems } from './resources.ts';
import { securityProblems } from './security.ts';
import { mountProblems } from './volumes.ts';

export function initContainerProblems({
  initContainers = [],
}: DeploymentSpec): readonly SpecProblem[] {
  return [
    ...initContainers.flatMap((container, index) =>
      within(`initContainers[${index}]`, containerProblems(container)),
    ),
    ...duplicateProblems(
      initContainers,
      (container) => container.name,
      (index) => `initContainers[${index}].name`,
      'name',
    ),
  ];
}

function containerProblems(container: ContainerFields): readonly SpecProblem[] {
  const mounts = container.volumeMounts ?? [];
  return [
    ...environmentProblems(container),
    ...resourceProblems(container),
    ...securityProblems(container),
    ...mounts.flatMap((mount, index) => mountProblems(mount, `volumeMounts[${index}]`)),
    ...duplicateProblems(
      mounts,
      (mount) => mount.mountPath,
      (index) => `volumeMounts[${index}].mountPath`,
      'path',
    ),
  ];
}
