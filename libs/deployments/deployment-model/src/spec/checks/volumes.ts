/** Volumes and where they are mounted. */
import type { SpecProblem } from '@windlass/base';
import { parseQuantityNanos } from '@windlass/kube-model';
import { mountNames } from '../../pod/field-names.ts';
import { indexItems, split } from '../../pod/fields.ts';
import type { PodFields, Volume } from '../../pod/index.ts';
import { isSameJson } from '../same-spec.ts';
import { duplicateProblems, within } from '../spec-problem.ts';

export function volumeProblems(spec: PodFields): readonly SpecProblem[] {
  const volumes = spec.volumes ?? [];
  const firsts = indexItems(volumes, 'name');
  const names = volumes.map((each) =>
    isFurtherMount(each, firsts.get(each.name)) ? undefined : each.name,
  );
  return [
    ...volumes.flatMap((volume, index) => checkVolume(volume, `volumes[${index}]`)),
    ...duplicateProblems('name', names, (index) => `volumes[${index}].name`),
    ...mountProblems(spec),
  ];
}

/** A volume can be mounted several times, for example with different sub-paths. */
function isFurtherMount(volume: Volume, first = volume): boolean {
  return first !== volume && isSameJson(split(first, mountNames)[1], split(volume, mountNames)[1]);
}

/** The mounts of one container. */
export function mountProblems(
  container: Pick<PodFields, 'volumes' | 'volumeMounts'>,
): readonly SpecProblem[] {
  const mounts = (['volumes', 'volumeMounts'] as const).flatMap((list) =>
    (container[list] ?? []).map((mount, index) => ({ ...mount, field: `${list}[${index}]` })),
  );
  const paths = mounts.map(({ mountPath }) => mountPath);
  return [
    ...mounts.flatMap((mount) => within(mount.field, checkMount(mount))),
    ...duplicateProblems('path', paths, (index) => `${mounts[index]?.field}.mountPath`),
  ];
}

function checkMount({ mountPath = '/', subPath = '' }: Volume): readonly SpecProblem[] {
  const problems: SpecProblem[] = [];
  if (!mountPath.startsWith('/'))
    problems.push({ field: 'mountPath', message: 'must be an absolute path' });
  if (mountPath.includes(':'))
    problems.push({ field: 'mountPath', message: "must not contain ':'" });
  if (subPath.startsWith('/') || subPath.split('/').includes('..')) {
    problems.push({ field: 'subPath', message: "must be a relative path without '..'" });
  }
  return problems;
}

function checkVolume(volume: Volume, field: string): readonly SpecProblem[] {
  const [mount = [], sources = []] = split(volume, mountNames).map((each) => Object.keys(each));
  const problems: SpecProblem[] = [];
  if (sources.length !== 1) {
    const found = sources.length === 0 ? 'none is' : `${sources.join(' and ')} are`;
    problems.push({
      field,
      message: `must set exactly one source, such as configMap, secret or emptyDir; ${found} set`,
    });
  }
  const option = mount.find((name) => name !== 'name');
  if (option !== undefined && volume.mountPath === undefined) {
    problems.push({ field: `${field}.mountPath`, message: `is required if ${option} is set` });
  }
  if (parseQuantityNanos(volume.emptyDir?.sizeLimit ?? '0') === null) {
    const message = 'must be a quantity such as 64Mi, at least 0';
    problems.push({ field: `${field}.emptyDir.sizeLimit`, message });
  }
  return problems;
}
