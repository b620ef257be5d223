/**
 * Finds the declared fields that others have changed or removed. What they add doesn't count. Nor
 * does what a webhook changed in our own write: Kubernetes lists those fields as ours in
 * `managedFields`, until another writer changes them.
 */
import { canonicalJson, isObject } from '@windlass/base';
import { type FieldSet, type KubeObject, managerName } from '@windlass/kube-model';
import { getMember, split, toFields } from '../pod/fields.ts';
import { isEquivalent, isSameJson } from '../spec/same-spec.ts';

/** An addition changes the meaning of these values. */
const indivisible = /^(?:selector|command|args)$/;

/** As with a map, we still own such a list after others have replaced all its items. */
const ownedByItem =
  /^(?:ports|env|containers|initContainers|volumes|volumeMounts|volumeDevices|imagePullSecrets|hostAliases|topologySpreadConstraints|resourceClaims|schedulingGates)$/;

export function getOwnedFields({ metadata }: KubeObject): FieldSet | undefined {
  return metadata.managedFields?.find(({ manager }) => manager === managerName)?.fieldsV1;
}

/** Their paths, such as `spec.ports`. A path ends at a list. */
export function listLostFields(declared: object, live: KubeObject): readonly string[] {
  return compare(declared, live, getOwnedFields(live), []);
}

function compare(
  declared: unknown,
  live: unknown,
  owned: FieldSet | undefined,
  path: readonly string[],
): readonly string[] {
  const [name = '', parent = ''] = path.toReversed();
  const isOwnedWhole = isObject(declared) ? /selector$/i.test(name) : !ownedByItem.test(name);
  const isOurs = isOwnedWhole && owned !== undefined && Object.keys(owned).length === 0;
  if (declared === undefined || isOurs || isSameJson(declared, live)) return [];
  const isDivisible = !indivisible.test(name);
  if (isObject(declared) && isDivisible) {
    return Object.entries(declared).flatMap(([key, member]) =>
      compare(member, getMember(live, key), owned?.[`f:${key}`], [...path, key]),
    );
  }
  const isKept =
    Array.isArray(declared) && isDivisible
      ? hasAllItems(declared, [live].flat(), owned, path)
      : isEquivalent({ [name]: declared }, { [name]: live }, parent);
  return isKept ? [] : [path.join('.')];
}

function hasAllItems(
  declared: readonly unknown[],
  live: readonly unknown[],
  owned: FieldSet | undefined,
  path: readonly string[],
): boolean {
  const findOwned = indexOwnedItems(owned);
  return declared.every((item, index) => {
    const ownedItem = findOwned(item);
    const matches = (other: unknown) =>
      isNamesake(item, other) && compare(item, other, ownedItem, path).length === 0;
    // Most items are still in their place, and a search for each would take quadratic time.
    return (index < live.length && matches(live[index])) || live.some(matches);
  });
}

/** The key of an item has its identifying fields as JSON, such as `k:{"name":"web"}`. */
function indexOwnedItems(list: FieldSet = {}): (item: unknown) => FieldSet | undefined {
  const keyNames = new Set<string>();
  const byKey = new Map<string, FieldSet>();
  for (const [key, fields] of Object.entries(list)) {
    if (!key.startsWith('k:')) continue;
    const identity = toFields(JSON.parse(key.slice(2)));
    for (const name of Object.keys(identity)) keyNames.add(name);
    byKey.set(canonicalJson(identity), fields);
  }
  return (item) => byKey.get(canonicalJson(split(item, keyNames)[0]));
}

/** Otherwise, another variable with the same value could pass for ours, whose name we still own. */
function isNamesake(item: unknown, other: unknown): boolean {
  return getMember(item, 'name') === getMember(other, 'name');
}
