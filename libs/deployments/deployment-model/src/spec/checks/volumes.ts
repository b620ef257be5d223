/** Volumes and where they are mounted. */

import { canonicalJson, parseQuantityNanos, type SpecProblem } from '@windlass/base';
import type { VolumeMount } from '@windlass/kube-types';
import type { Volume } from '../../pod/index.ts';
import { duplicateProblems, exactlyOneProblem } from '../spec-problem.ts';
import type { DeploymentSpec } from '../types.ts';

export function volumeProblems(spec: DeploymentSpec): readonly SpecProblem[] {
  const volumes = spec.volumes ?? [];
  return [
    ...volumes.flatMap((volume, index) => oneVolumeProblems(volume, `volumes[${index}]`)),
    ...duplicateProblems(
      volumes,
      (volume) => (isFurtherMount(volume, volumes) ? null : volume.name),
      (index) => `volumes[${index}].name`,
      'name',
    ),
    ...duplicateProblems(
      volumes,
      (volume) => volume.mountPath ?? null,
      (index) => `volumes[${index}].mountPath`,
      'path',
    ),
  ];
}

/** A volume can be mounted several times, for example with different sub-paths. */
function isFurtherMount(volume: Volume, volumes: readonly Volume[]): boolean {
  const first = volumes.find(({ name }) => name === volume.name) ?? volume;
  return first !== volume && sourceOf(first) === sourceOf(volume);
}

function sourceOf({ configMap, secret, emptyDir }: Volume): string {
  return canonicalJson([configMap ?? null, secret ?? null, emptyDir ?? null]);
}

export function mountProblems(mount: Partial<VolumeMount>, field: string): readonly SpecProblem[] {
  const problems: SpecProblem[] = [];
  if (mount.mountPath?.startsWith('/') === false) {
    problems.push({ field: `${field}.mountPath`, message: 'must be an absolute path' });
  }
  if (mount.mountPath?.includes(':')) {
    problems.push({ field: `${field}.mountPath`, message: "must not contain ':'" });
  }
  const subPath = mount.subPath ?? '';
  if (subPath.startsWith('/') || subPath.split('/').includes('..')) {
    const message = "must be a relative path without '..'";
    problems.push({ field: `${field}.subPath`, message });
  }
  return problems;
}

function oneVolumeProblems(volume: Volume, field: string): readonly SpecProblem[] {
  const problems = [
    ...exactlyOneProblem(volume, ['configMap', 'secret', 'emptyDir'], field),
    ...mountProblems(volume, field),
  ];
  const sizeLimit = volume.emptyDir?.sizeLimit;
  if (sizeLimit !== undefined && parseQuantityNanos(sizeLimit) === null) {
    const message = 'must be a quantity such as 64Mi, at least 0';
    problems.push({ field: `${field}.emptyDir.sizeLimit`, message });
  }
  return problems;
}
