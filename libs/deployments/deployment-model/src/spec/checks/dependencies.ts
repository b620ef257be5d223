/** Fields that need other fields. Kubernetes would accept them without, but do something else. */
import type { SpecProblem } from '@windlass/base';
import { type ContainerFields, listOtherContainers } from '../../pod/index.ts';
import { within } from '../spec-problem.ts';
import type { DeploymentSpec } from '../types.ts';

/**
 * The worker checks this again: if a change fails, those that wait behind it lose its fields (see
 * `rebasedSpec`).
 */
export function dependencyProblems(spec: DeploymentSpec): readonly SpecProblem[] {
  return [...unknownVolumes(spec), ...incompleteIngress(spec)];
}

function incompleteIngress({ ingress, service }: DeploymentSpec): readonly SpecProblem[] {
  if (ingress === undefined) return [];
  // Without a host, an Ingress would get the requests for all hosts.
  if (!Object.hasOwn(ingress, 'host')) return [{ field: 'ingress.host', message: 'is required' }];
  return service === undefined
    ? [{ field: 'service', message: 'is required if there is an ingress' }]
    : [];
}

/** Others may have added further volumes to the pods, which the policy has never seen. */
function unknownVolumes(spec: DeploymentSpec): readonly SpecProblem[] {
  const known = new Set(spec.volumes?.map(({ name }) => name));
  const check = (container: Pick<ContainerFields, 'env' | 'volumeDevices' | 'volumeMounts'>) => {
    const { env = [], volumeDevices = [], volumeMounts = [] } = container;
    return [
      ...volumeMounts.map(({ name }, index) => ({ name, field: `volumeMounts[${index}].name` })),
      ...volumeDevices.map(({ name }, index) => ({ name, field: `volumeDevices[${index}].name` })),
      ...env.map(({ valueFrom }, index) => ({
        name: valueFrom?.fileKeyRef?.volumeName,
        field: `env[${index}].valueFrom.fileKeyRef.volumeName`,
      })),
    ]
      .filter(({ name }) => name !== undefined && !known.has(name))
      .map(({ name, field }) => ({
        field,
        message: `must be the name of one of the volumes, not ${name}`,
      }));
  };
  const others = listOtherContainers(spec);
  return [
    ...check(spec),
    ...others.flatMap(({ container, field }) => within(field, check(container))),
  ];
}
