/** Volume claims, and what they require of the rollout. */
import type { SpecProblem } from '@windlass/base';
import { parseQuantityNanos } from '@windlass/kube-model';
import { listOtherContainers } from '../../pod/index.ts';
import { duplicateProblems } from '../spec-problem.ts';
import type { DeploymentSpec, VolumeClaim } from '../types.ts';

const sizeMin = '1Mi';

export function toSizeNanos(size: string | undefined): bigint {
  return parseQuantityNanos(size ?? '0') ?? 0n;
}

export function volumeClaimProblems({ volumeClaims = [] }: DeploymentSpec): readonly SpecProblem[] {
  const names = volumeClaims.map(({ name }) => name);
  const message = `must be a quantity such as 10Gi, at least ${sizeMin}`;
  return [
    ...duplicateProblems('name', names, (index) => `volumeClaims[${index}].name`),
    ...volumeClaims.flatMap(({ size }, index) =>
      toSizeNanos(size) < toSizeNanos(sizeMin)
        ? { field: `volumeClaims[${index}].size`, message, limit: sizeMin }
        : [],
    ),
  ];
}

/** The claims that a container mounts or uses as a device, also if `volumeClaims` doesn't list them. */
export function listMountedClaimNames(spec: DeploymentSpec): readonly string[] {
  const containers = [spec, ...listOtherContainers(spec).map(({ container }) => container)];
  const usedVolumes = containers
    .flatMap(({ volumeMounts = [], volumeDevices = [] }) => [...volumeMounts, ...volumeDevices])
    .map(({ name }) => name);
  return (spec.volumes ?? [])
    .filter(({ name, mountPath }) => mountPath !== undefined || usedVolumes.includes(name))
    .flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []);
}

/** A mounted claim that only one node can use at a time. */
function findExclusiveVolumeClaim(spec: DeploymentSpec): VolumeClaim | undefined {
  return spec.volumeClaims?.find(
    ({ name, accessMode }) =>
      accessMode !== 'ReadWriteMany' && listMountedClaimNames(spec).includes(name),
  );
}

/** A second pod would wait forever on another node, or write to the same files on the same one. */
export function secondPodProblems(spec: DeploymentSpec): readonly SpecProblem[] {
  const claim = findExclusiveVolumeClaim(spec);
  if (claim === undefined) return [];
  const { strategy, autoscale, replicas } = spec;
  const reason = `because the volume claim ${claim.name} is ReadWriteOnce`;
  const field = autoscale ? 'autoscale.max' : 'replicas';
  return [
    strategy?.type !== 'Recreate' && {
      field: 'strategy.type',
      message: `must be Recreate, ${reason}`,
    },
    (autoscale?.max ?? replicas) > 1 && {
      field,
      message: `must be at most 1, ${reason}`,
      limit: 1,
    },
  ].filter((problem) => problem !== false);
}
