/**
 * Predicts the pod after a change is merged, so that the policy can check it. A change preserves
 * containers and volumes that other tools added, so a harmless spec could gain their privileges,
 * for example by replacing a volume that an injected sidecar mounts.
 */
import type { PodTemplate } from '@windlass/kube-model';
import { type Fields, toFields, toItems } from '../pod/fields.ts';
import { toPod } from '../pod/index.ts';
import { type DeploymentSpec, rebaseSpec, type SpecChange } from '../spec/index.ts';
import { inLiveOrder, merge } from './merge.ts';

type Current = { readonly spec: Fields; readonly running: Fields; readonly isAdopted: boolean };

/**
 * Returns one pod for when the open revisions succeed, and one for when they fail. Otherwise, a
 * user could list an injected sidecar in a revision that is certain to fail, and the next revision
 * would appear to remove it.
 */
export function predictPods(
  { fallbackSpec, ...current }: Current & { readonly fallbackSpec: DeploymentSpec | null },
  change: SpecChange,
): readonly PodTemplate[] {
  const pod = predictPod(current, change);
  if (fallbackSpec === null) return [pod];
  const rebased = { ...change, spec: rebaseSpec(fallbackSpec, 'UPDATE', change) };
  return [pod, predictPod({ ...current, spec: fallbackSpec }, rebased)];
}

/**
 * The pod after a change. The main container is named `''`. List items from the spec come first, so
 * that errors report the spec's indexes.
 */
function predictPod(current: Current, change: SpecChange): PodTemplate;
function predictPod({ spec, running, isAdopted }: Current, change: SpecChange): object {
  const [live, after] = [render(running), render(change.spec)];
  const isMerged = (list: string, { name }: Fields) =>
    /containers$/i.test(list) && (isAdopted || name === '');
  const sides = { before: render(spec), after, named: render(change.patch ?? change.spec) };
  const pod = toFields(merge(live, sides, isMerged, 'spec'));
  // Keep removed volumes, because other containers may still mount them.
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
