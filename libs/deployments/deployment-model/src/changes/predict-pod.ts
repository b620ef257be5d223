/**
 * A change leaves the containers and volumes of others in place. A spec that is harmless by itself could still reach
 * their rights, for example by replacing a volume that their sidecar mounts. So the policy also checks the merged pod.
 */
import type { PodTemplate } from '@windlass/kube-types';
import { type Fields, toFields, toItems } from '../pod/fields.ts';
import { toPod } from '../pod/index.ts';
import { type DeploymentSpec, rebasedSpec, type SpecChange } from '../spec/index.ts';
import { inLiveOrder, merge } from './merge.ts';

type Current = { readonly spec: Fields; readonly running: Fields; readonly isAdopted: boolean };

/**
 * One pod if the open changes succeed, and one if they fail. Otherwise, a change that is bound to fail could claim the
 * sidecar of others, so that the next one only seems to remove it.
 */
export function predictPods(
  { fallbackSpec, ...current }: Current & { readonly fallbackSpec: DeploymentSpec | null },
  change: SpecChange,
): readonly PodTemplate[] {
  const pod = predictPod(current, change);
  if (fallbackSpec === null) return [pod];
  const rebased = { ...change, spec: rebasedSpec(fallbackSpec, 'UPDATE', change) };
  return [pod, predictPod({ ...current, spec: fallbackSpec }, rebased)];
}

/** The pod after a change, with `''` as the main container's name. The spec's items come first, so errors have their indexes. */
function predictPod(current: Current, change: SpecChange): PodTemplate;
function predictPod({ spec, running, isAdopted }: Current, change: SpecChange): object {
  const [live, after] = [render(running), render(change.spec)];
  const isMerged = (list: string, { name }: Fields) =>
    /containers$/i.test(list) && (isAdopted || name === '');
  const sides = { before: render(spec), after, named: render(change.patch ?? change.spec) };
  const pod = toFields(merge(live, sides, isMerged, 'spec'));
  // A removed volume stays as long as others mount it.
  const names = new Set(toItems(pod['volumes']).map(({ name }) => name));
  const volumes = [
    ...toItems(pod['volumes']),
    ...toItems(live['volumes']).filter(({ name }) => !names.has(name)),
  ];
  const lists = Object.entries({
    containers: pod['containers'],
    initContainers: pod['initContainers'],
    volumes,
  });
  const ordered = lists.map(([name, items]) => [
    name,
    inLiveOrder(toItems(items), toItems(after[name])),
  ]);
  return { spec: { ...pod, ...Object.fromEntries(ordered) } };
}

function render(fields: object): Fields {
  return toFields(toPod({ ...fields }, '').spec);
}
