/** Three-way merge: applies a change to an object that other tools also edit. See ADR 0062. */
import { isObject } from '@windlass/base';
import { type Fields, getMember, indexItems, toFields, toItems } from '../pod/fields.ts';
import { isEquivalent, isSameJson } from '../spec/same-spec.ts';

/**
 * The inputs of a merge, each in the shape of the live value. `before`: last applied. `after`:
 * desired. `named`: fields that the change sets explicitly, even if `before` equals `after`.
 */
type Sides = Readonly<Record<'before' | 'after' | 'named', unknown>>;

/** Whether a list item that we change keeps the fields that other tools added to it. */
type IsMerged = (list: string, item: Fields) => boolean;

/**
 * Lists that are merged by key, so that other tools can add items. All other lists are replaced.
 */
const keyedList = /^(?:containers|initContainers|env|volumes|volumeMounts|imagePullSecrets)$/;
/** Lists that keep their live order, because reordering would restart the pods for no reason. */
const unorderedList = /^(?:containers|volumes|imagePullSecrets)$/;
/** Values that are replaced as a whole, because their fields depend on each other. */
const indivisible = /^(?:strategy|seccompProfile|appArmorProfile|env)$/;
/** A probe or lifecycle hook can only have one of these handlers. */
const handlerKinds = ['httpGet', 'tcpSocket', 'exec', 'grpc', 'sleep'];

/** Returns the merged value. @param name the value's key in its parent */
export function merge(
  live: unknown,
  sides: Sides,
  isMerged: IsMerged = () => false,
  name = '',
): unknown {
  const { before, after, named } = sides;
  const isUntouched = named === undefined && isEqual(before, after);
  if (isUntouched || isSameJson(live, after)) return live;
  if (keyedList.test(name) && [live, after].some(Array.isArray)) {
    const items = mergeList(toItems(live), sides, isMerged, name);
    return items.length === 0 ? undefined : items;
  }
  const isReplaced = named === null || indivisible.test(name) || getKind(live) !== getKind(after);
  if (!isObject(live) || isReplaced) return after;
  const names = [live, before, after, named].flatMap((each) => Object.keys(toFields(each)));
  const members = [...new Set(names)].flatMap((member) => {
    const present = getMember(live, member);
    const part = mapSides(sides, (side) => getMember(side, member));
    const merged = merge(present, part, isMerged, member);
    // Keep an equivalent live value, to avoid a restart. The image is included because it
    // determines the default pull policy.
    const wrap = (value: unknown) => ({ image: live['image'], [member]: value });
    const isKept = merged === present || isEquivalent(wrap(merged), wrap(present), name);
    const value = isKept ? present : merged;
    return value === undefined ? [] : [[member, value] as const];
  });
  return members.length === 0 && after === undefined ? undefined : Object.fromEntries(members);
}

function mergeList(live: readonly Fields[], sides: Sides, isMerged: IsMerged, name: string) {
  const key = name === 'volumeMounts' ? 'mountPath' : 'name';
  const toFinder = (list: unknown) => {
    const index = indexItems(toItems(list), key);
    return (item: Fields) => index.get(item[key]);
  };
  const findLive = toFinder(live);
  const findBefore = toFinder(sides.before);
  const findAfter = toFinder(sides.after);
  const findNamed = toFinder(sides.named);
  const ours = toItems(sides.after).flatMap((desired): readonly Fields[] => {
    const present = findLive(desired);
    const part = {
      before: findBefore(desired),
      after: findAfter(desired),
      named: findNamed(desired),
    };
    // A rendered patch always contains the main container's name, so the name alone doesn't count.
    const isNamed = name !== 'containers' || Object.keys(toFields(part.named)).length > 1;
    const merged = merge(present, isNamed ? part : { ...part, named: undefined }, isMerged, name);
    if (!isObject(merged)) return [];
    // Fields that other tools added may grant privileges, so a changed item doesn't inherit them.
    const isAlike = isEquivalent({ ...merged, resources: {} }, { ...present, resources: {} }, name);
    return [part.before !== undefined && (isAlike || isMerged(name, desired)) ? merged : desired];
  });
  const theirs = live.filter((item) => !findBefore(item) && !findAfter(item));
  if (unorderedList.test(name)) return inLiveOrder([...theirs, ...ours], live);
  // Keep each outside item after its predecessors: a variable can only refer to earlier variables.
  const getPlace = createPlaces(live, key);
  return theirs.reduce((items, item) => {
    const place = live.indexOf(item);
    return items.toSpliced(items.findLastIndex((each) => getPlace(each) < place) + 1, 0, item);
  }, ours);
}

/** Returns a function that finds the first index of an item with the same key, or else the length. */
function createPlaces(items: readonly Fields[], key: string): (item: Fields) => number {
  const places = new Map(items.map((item, index) => [item[key], index] as const).toReversed());
  return (item) => places.get(item[key]) ?? items.length;
}

/** Sorts items in their live order, with new items last. */
export function inLiveOrder(items: readonly Fields[], live: readonly Fields[]): readonly Fields[] {
  const getPlace = createPlaces([...live, ...items], 'name');
  return items.toSorted((left, right) => getPlace(left) - getPlace(right));
}

function mapSides({ before, after, named }: Sides, pick: (side: unknown) => unknown): Sides {
  return { before: pick(before), after: pick(after), named: pick(named) };
}

function getKind(value: unknown): string {
  return handlerKinds.filter((kind) => isObject(getMember(value, kind))).join();
}

function isEqual(left: unknown, right: unknown): boolean {
  return isSameJson(left ?? null, right ?? null);
}

/** The JSON Merge Patch (RFC 7396) that turns the live value into the desired one. Undefined: nothing to change. */
export function toMergePatch(live: unknown, desired: unknown): unknown {
  if (isEqual(live, desired)) return undefined;
  if (!isObject(live) || !isObject(desired)) return desired ?? null;
  const members = Object.keys({ ...live, ...desired }).map(
    (name) => [name, toMergePatch(getMember(live, name), getMember(desired, name))] as const,
  );
  return Object.fromEntries(members.filter(([, patch]) => patch !== undefined));
}
