/**
 * A change leaves the containers and volumes of others in place. A spec that is harmless by itself could still reach
 * their rights, for example by replacing a volume that their sidecar mounts. So the policy also checks the whole result.
 */
import { canonicalJson } from '@windlass/base';
import { type Fields, toItems } from '../pod/fields.ts';

const sharedLists: ReadonlySet<string> = new Set(['containers', 'initContainers', 'volumes']);

/**
 * The fields of the pod after a change. The items of the spec come first, so that errors have their indexes.
 *
 * @param patch null: all fields
 */
export function predictPod(
  live: Fields,
  change: { readonly before: Fields; readonly after: Fields; readonly patch: object | null },
): Fields {
  const { before, after, patch } = change;
  const named = Object.keys(patch ?? { ...before, ...after }).map((field) => [
    field,
    sharedLists.has(field)
      ? mergeItems(toItems(live[field]), toItems(before[field]), toItems(after[field]))
      : after[field],
  ]);
  return { ...live, ...Object.fromEntries(named) };
}

function mergeItems(
  live: readonly Fields[],
  before: readonly Fields[],
  after: readonly Fields[],
): readonly Fields[] {
  const unchanged = new Set(before.map(canonicalJson));
  const ours = new Set([...before, ...after].map(({ name }) => name));
  // An unchanged item keeps what others have added to it.
  const toResult = (item: Fields) => ({
    ...item,
    ...(unchanged.has(canonicalJson(item)) && live.find(({ name }) => name === item['name'])),
  });
  return [...after.map(toResult), ...live.filter(({ name }) => !ours.has(name))];
}
