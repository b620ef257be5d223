/** A spec has a volume and its mount as one item, but other containers may mount the same volume. */

import { isObject } from '@windlass/base';
import type { Deployment } from '@windlass/kube-types';
import { itemsOf } from './merge-patch.ts';
import { applyMergePatch } from './spec.ts';

/** The patch of a Deployment, without the removal of volumes that a container still mounts. */
export function keepMountedVolumes(live: Deployment, patch: unknown): unknown {
  const pod = podOf(applyMergePatch(live, patch));
  const containers = [...itemsOf(pod['containers']), ...itemsOf(pod['initContainers'])];
  const mounted = namesOf(containers.flatMap((container) => itemsOf(container['volumeMounts'])));
  const left = itemsOf(pod['volumes']);
  const leftNames = namesOf(left);
  const before = itemsOf(podOf(live)['volumes']);
  const missing = before.filter(({ name }) => mounted.includes(name) && !leftNames.includes(name));
  if (!isObject(patch) || missing.length === 0) return patch;
  // Each volume keeps its place, and new ones come last.
  const order = namesOf([...before, ...left]);
  const volumes = [...left, ...missing].toSorted(
    (one, other) => order.indexOf(one['name']) - order.indexOf(other['name']),
  );
  return applyMergePatch(patch, { spec: { template: { spec: { volumes } } } });
}

function podOf(deployment: unknown): Readonly<Record<string, unknown>> {
  const pod = ['spec', 'template', 'spec'].reduce(
    (parent, name) => (isObject(parent) ? parent[name] : undefined),
    deployment,
  );
  return isObject(pod) ? pod : {};
}

function namesOf(items: readonly Readonly<Record<string, unknown>>[]): readonly unknown[] {
  return items.map(({ name }) => name);
}
