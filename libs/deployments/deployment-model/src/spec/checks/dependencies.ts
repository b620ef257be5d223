/**
 * Fields that require other fields. Kubernetes would accept them alone, but with a different
 * effect.
 */

import type { SpecProblem } from '@windlass/base';
import { type ContainerFields, listOtherContainers } from '../../pod/index.ts';
import { within } from '../spec-problem.ts';
import type { DeploymentSpec } from '../types.ts';
import { drainProblems } from './scaling.ts';
import { secondPodProblems } from './volume-claims.ts';

/**
 * The worker checks this again, because queued changes lose the fields of an earlier change that
 * fails (see `rebaseSpec`).
 */
export function dependencyProblems(spec: DeploymentSpec): readonly SpecProblem[] {
  return [
    ...unknownVolumes(spec),
    ...incompleteIngress(spec),
    ...missingCommands(spec),
    ...secondPodProblems(spec),
    ...drainProblems(spec),
    ...unnamedAccount(spec),
  ];
}

function unnamedAccount(spec: DeploymentSpec): readonly SpecProblem[] {
  return spec.createServiceAccount && !spec.serviceAccountName
    ? [{ field: 'serviceAccountName', message: 'is required if createServiceAccount is true' }]
    : [];
}

function missingCommands({ release, jobs = [] }: DeploymentSpec): readonly SpecProblem[] {
  return [
    ['release', release] as const,
    ...jobs.map((job, index) => [`jobs[${index}]`, job] as const),
  ]
    .filter(([, job]) => job && !job.command && !job.args)
    .map(([field]) => ({ field: `${field}.command`, message: 'is required, unless args is set' }));
}

function incompleteIngress({ ingress, service }: DeploymentSpec): readonly SpecProblem[] {
  if (ingress === undefined) return [];
  // Without a host, an Ingress would get the requests for all hosts.
  if (!Object.hasOwn(ingress, 'host')) return [{ field: 'ingress.host', message: 'is required' }];
  return service === undefined
    ? [{ field: 'service', message: 'is required if there is an ingress' }]
    : [];
}

/**
 * A mount must name a volume in the spec. Volumes that other tools added were never checked by the
 * policy.
 */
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
