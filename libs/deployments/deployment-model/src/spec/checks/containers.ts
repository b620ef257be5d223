/** Init containers and sidecars. They have the same rules as the main container. */
import type { SpecProblem } from '@windlass/base';
import { type ContainerFields, listOtherContainers } from '../../pod/index.ts';
import { duplicateProblems, within } from '../spec-problem.ts';
import type { DeploymentSpec } from '../types.ts';
import { environmentProblems } from './environment.ts';
import { resourceProblems } from './resources.ts';
import { securityProblems } from './security.ts';
import { mountProblems } from './volumes.ts';

export function containerProblems(spec: DeploymentSpec): readonly SpecProblem[] {
  const others = listOtherContainers(spec);
  const names = others.map(({ container }) => container.name);
  return [
    ...others.flatMap(({ container, field }) => within(field, checkContainer(container))),
    ...duplicateProblems('name', names, (index) => `${others[index]?.field}.name`),
  ];
}

function checkContainer(container: ContainerFields): readonly SpecProblem[] {
  return [
    ...environmentProblems(container),
    ...resourceProblems(container),
    ...securityProblems(container),
    ...mountProblems({ volumeMounts: container.volumeMounts ?? [] }),
  ];
}
