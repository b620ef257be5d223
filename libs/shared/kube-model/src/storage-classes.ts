import { compareText } from '@windlass/base';
import type { KubeObject } from './objects.ts';

const defaultClassAnnotations = [
  'storageclass.kubernetes.io/is-default-class',
  'storageclass.beta.kubernetes.io/is-default-class',
];

/** The class of a claim that names none. If several are marked, Kubernetes uses the newest. */
export function findDefaultStorageClass(classes: readonly KubeObject[]): string | null {
  const marked = classes
    .map(({ metadata }) => metadata)
    .filter(({ annotations }) =>
      defaultClassAnnotations.some((key) => annotations?.[key] === 'true'),
    );
  const oldestFirst = marked.toSorted((left, right) =>
    compareText(left.creationTimestamp ?? '', right.creationTimestamp ?? ''),
  );
  return oldestFirst.at(-1)?.name ?? null;
}
