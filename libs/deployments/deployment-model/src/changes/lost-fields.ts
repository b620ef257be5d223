/**
 * Finds the declared fields that others have changed or removed. What they add doesn't count. Nor
 * does what a webhook changed in our own write: Kubernetes lists those fields as ours in
 * `managedFields`, until another writer changes them.
 */
import { isObject } from '@windlass/base';
import { type FieldSet, type KubeObject, managerName } from '@windlass/kube-model';
import { getMember, toFields } from '../pod/fields.ts';
import { isEquivalent } from '../spec/index.ts';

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
  if (declared === undefined || declared === live || isOurs) return [];
  const isDivisible = !indivisible.test(name);
  if (isObject(declared) && isDivisible) {
    return Object.entries(declared).flatMap(([key, member]) =>
      compare(member, getMember(live, key), owned?.[`f:${key}`], [...path, key]),
    );
  }
  const hasItem = (item: unknown) =>
    [live]
      .flat()
      .some(
        (each) =>
          isNamesake(item, each) &&
          compare(item, each, findOwnedItem(owned, item), path).length === 0,
      );
  const isKept =
    Array.isArray(declared) && isDivisible
      ? declared.every(hasItem)
      : isEquivalent({ [name]: declared }, { [name]: live }, parent);
  return isKept ? [] : [path.join('.')];
}

/** The key of an item has its identifying fields as JSON, such as `k:{"name":"web"}`. */
function findOwnedItem(list: FieldSet | undefined, item: unknown): FieldSet | undefined {
  const matches = (key: string) =>
    Object.entries(toFields(JSON.parse(key.slice(2)))).every(
      ([name, value]) => getMember(item, name) === value,
    );
  return Object.entries(list ?? {}).find(([key]) => key.startsWith('k:') && matches(key))?.[1];
}

/** Otherwise, another variable with the same value could pass for ours, whose name we still own. */
function isNamesake(item: unknown, other: unknown): boolean {
  return getMember(item, 'name') === getMember(other, 'name');
}
